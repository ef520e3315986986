package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.CallHeaders;
import dev.rondo.etcd.simulation.member.CallReceiver;
import dev.rondo.etcd.simulation.member.CallReply;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.MethodDescriptor;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The way from one client process to one member, with its faults and its open connections. */
public final class NetworkLink {
  final EventLoop loop;
  final SimulatedMember member;
  final BooleanSupplier isClientPaused;
  final CallOrder order;
  final ClientTracers tracers;
  private final String name;
  private final Set<SimulatedSocket> sockets = new LinkedHashSet<>();
  private final Set<SocketAddress> goneAway = new HashSet<>();
  private final List<Long> watchCancellations = new ArrayList<>(); // on closed connections
  private final PacketLoss packetLoss;
  private @Nullable RetryingProxy proxy;
  private Duration oneWay = Duration.ZERO;
  private long bytesPerSecond = Long.MAX_VALUE;
  private Consumer<Duration> onTransfer = time -> {};
  private int window = Integer.MAX_VALUE;
  private int refusals;
  private boolean isBlocked;
  private double faultRate;
  private Consumer<Duration> onDisturbance = delay -> {};
  private Consumer<Duration> onOneWay = time -> {};

  /** Creates a link without faults. */
  public NetworkLink(
      EventLoop loop,
      String client,
      BooleanSupplier isClientPaused,
      CallOrder order,
      ClientTracers tracers,
      SimulatedMember member) {
    this.loop = loop;
    this.order = order;
    this.tracers = tracers;
    this.member = member;
    this.isClientPaused = isClientPaused;
    this.name = client + "-" + member;
    this.packetLoss = new PacketLoss(loop, name);
  }

  /** Returns the address for one connection. Nothing listens there if the member is dead. */
  public SocketAddress accept() {
    if (!member.isListening()) {
      refusals++;
      return new InProcessSocketAddress(member + ", which is down");
    }
    return connect().listen();
  }

  /** Returns how many connections were refused because the member was dead. */
  public int refusals() {
    return refusals;
  }

  SimulatedSocket connect() {
    SimulatedSocket socket = new SimulatedSocket(this);
    sockets.add(socket);
    return socket;
  }

  /** Has the calls of this link go through a proxy. */
  public void setProxy(RetryingProxy given) {
    proxy = given;
  }

  /** Gives this link a length, and each direction of its connections a bandwidth. */
  public void setLine(Duration roundTrip, long bytesPerSecond) {
    this.oneWay = roundTrip.dividedBy(2);
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Lets the responses of a call wait at the member while so many of their bytes are under way, as
   * the flow control of HTTP/2 does. Other calls overtake them.
   */
  public void setWindow(int bytes) {
    window = bytes;
  }

  int window() {
    return window;
  }

  /** Calls {@code listener} when a message is sent, with the time until its last byte has left. */
  public void onTransfer(Consumer<Duration> listener) {
    onTransfer = listener;
  }

  Duration oneWay() {
    return oneWay;
  }

  Duration transferTime(int bytes) {
    return Duration.ofNanos(TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond);
  }

  void transferring(Duration time) {
    onTransfer.accept(time);
  }

  /** Returns the controls for dropping packets, which TCP then retransmits with a backoff. */
  public PacketLoss packetLoss() {
    return packetLoss;
  }

  /** Holds all data back in both directions, and delivers it as soon as the link is healed. */
  public void block() {
    loop.note(this, "is blocked");
    isBlocked = true;
  }

  /** Has each message, with this probability, come late or break its connection. */
  public void disturb(double rate) {
    loop.note(this, "is disturbed");
    faultRate = rate;
  }

  /**
   * Calls {@code listener} with the delay of each disturbed message; zero if it breaks its
   * connection.
   */
  public void onDisturbance(Consumer<Duration> listener) {
    onDisturbance = listener;
  }

  /**
   * Calls {@code listener} when the member sends a message while a disturbed request holds up all
   * requests, with the time since that request or the member's previous message.
   */
  public void onOneWay(Consumer<Duration> listener) {
    onOneWay = listener;
  }

  /** Breaks all connections. What is under way may still arrive. */
  public void cut() {
    List.copyOf(sockets).forEach(SimulatedSocket::cut);
  }

  /** Asks the client to leave all connections, as a member does that shuts down in order. */
  public void goAway() {
    sockets.forEach(SimulatedSocket::goAway);
  }

  /** Returns whether the connection with this address has received GOAWAY. */
  public boolean hasSentGoAway(SocketAddress address) {
    return goneAway.contains(address);
  }

  void sentGoAway(SocketAddress address) {
    goneAway.add(address);
  }

  /** Ends the faults of this link. */
  public void heal() {
    if (isBlocked || faultRate > 0) {
      loop.note(this, "is healed");
      isBlocked = false;
      faultRate = 0;
      loop.wake();
    }
  }

  /** Returns the number of connections that the client has not closed. */
  public int connections() {
    return sockets.size();
  }

  /**
   * Returns whether the client has cancelled a watch stream between these times, and has then
   * closed the stream's connection.
   */
  public boolean hasClosedWatchConnection(long from, long to) {
    return watchCancellations.stream().anyMatch(time -> from <= time && time <= to);
  }

  boolean isBlocked() {
    return isBlocked;
  }

  boolean isFaultDue() {
    return faultRate > 0 && loop.chance(faultRate);
  }

  void disturbed(Duration delay) {
    onDisturbance.accept(delay);
  }

  void workedOneWay(Duration time) {
    onOneWay.accept(time);
  }

  void closed(SimulatedSocket socket) {
    sockets.remove(socket);
    watchCancellations.addAll(socket.watchCancellations());
  }

  CallReceiver open(MethodDescriptor<?, ?> method, CallHeaders headers, CallReply reply) {
    return proxy != null && method.getType() == MethodDescriptor.MethodType.UNARY
        ? proxy.open(member, method, headers, reply)
        : member.open(method, headers, reply);
  }

  @Override
  public String toString() {
    return name;
  }
}
