package dev.rondo.etcd.simulation.network;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.CallHeaders;
import dev.rondo.etcd.simulation.member.CallReceiver;
import dev.rondo.etcd.simulation.member.CallReply;
import dev.rondo.etcd.simulation.member.HealthMethod;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.WatchGrpc;
import io.grpc.ClientStreamTracer;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a member, from a client or from its balancer of requests. The client reaches a
 * {@link SocketServer} at once; that passes each message on through a lane for its direction, where
 * it can be late, stalled or lost.
 */
final class SimulatedSocket extends HandlerRegistry {

  private static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              new ServiceDescriptor("grpc.health.v1.Health", HealthMethod.CHECK),
              AuthGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, method -> method));

  /** Not drawn from the seed, because gRPC ends the calls of a connection in no fixed order. */
  private static final Duration ABORT_LATENCY = Duration.ofMillis(1);

  /** The size of a frame of HTTP/2. */
  private static final int FRAME_BYTES = 16_384;

  private final NetworkLink link;
  private final EventLoop loop;
  private final Lane toMember;
  private final Lane toClient;
  private final Set<Exchange> open = new LinkedHashSet<>(); // for the client
  private final Map<Lane, Long> busyUntil = new HashMap<>(); // by direction
  private final Map<Lane, Long> retransmittedAt = new HashMap<>(); // by direction
  private final List<Long> watchCancellations = new ArrayList<>(); // their times
  private final Runnable onKill = this::memberKilled;
  private final Runnable onStop = this::goAway;
  private @Nullable SocketServer server; // null for the connection of a balancer
  private Status refusal = Status.UNAVAILABLE; // with which a proxy ends calls if this breaks
  private boolean isCut;
  private boolean isReset;
  private int calls;
  private long requestsHeldUntil;
  private long silentSince; // while requests are held

  SimulatedSocket(NetworkLink link) {
    this.link = link;
    this.loop = link.loop;
    this.toMember = new Lane(loop, link + " up", () -> link.isBlocked() || link.member.isFrozen());
    this.toClient =
        new Lane(
            loop, link + " down", () -> link.isBlocked() || link.isClientPaused.getAsBoolean());
    link.member.onKill().add(onKill);
    link.member.onStop().add(onStop);
    retransmittedAt.put(toMember, link.packetLoss().establishedAt());
    loop.note(link, "connects");
  }

  /** Returns the address at which a client gets this connection. */
  SocketAddress listen() {
    SocketServer started = new SocketServer(loop, this, this::closed);
    server = started;
    return started.address();
  }

  /** Makes this the connection of a proxy, which ends its calls with this status if it breaks. */
  SimulatedSocket ofProxy(Status given) {
    refusal = given;
    return this;
  }

  /** Returns whether the near end knows that the connection is broken. */
  boolean isReset() {
    return isReset;
  }

  /** Returns the times at which the client has cancelled watch streams on this connection. */
  List<Long> watchCancellations() {
    return watchCancellations;
  }

  /** Handles that the client or the balancer has closed the connection. */
  void closed() {
    link.member.onKill().remove(onKill);
    link.member.onStop().remove(onStop);
    link.closed(this);
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    return define(name, Exchange::new);
  }

  /** Returns the method of a balancer that has no member to ask. */
  static @Nullable ServerMethodDefinition<?, ?> refusing(String name, Status refusal, Lane proxy) {
    return define(
        name,
        (call, headers) -> {
          proxy.after(ABORT_LATENCY, () -> call.close(refusal, new Metadata()));
          return new ServerCall.Listener<>() {};
        });
  }

  private static @Nullable ServerMethodDefinition<?, ?> define(
      String name, ServerCallHandler<MessageLite, MessageLite> handler) {
    @SuppressWarnings("unchecked") // all are methods of protobuf
    var method = (MethodDescriptor<MessageLite, MessageLite>) METHODS.get(name);
    return method == null ? null : ServerMethodDefinition.create(method, handler);
  }

  private void memberKilled() {
    toMember.shutdownNow();
    cut();
  }

  /** Sends GOAWAY. A proxy does not pass that on. */
  void goAway() {
    SocketServer listening = server;
    if (listening != null) {
      loop.note(link, "sends GOAWAY");
      toClient.send(
          latency(),
          () -> {
            link.sentGoAway(listening.address());
            listening.stopListening();
          });
    }
  }

  /** Breaks the connection. What is under way in each direction arrives, or does not. */
  void cut() {
    if (!isCut) {
      loop.note(link, "is cut");
      if (loop.chance(0.5)) {
        List.copyOf(open).forEach(exchange -> exchange.isLost = true);
      }
      List.copyOf(open).forEach(Exchange::abort);
      isCut = true;
      toClient.send(latency(), this::reset);
    }
  }

  /** Ends the connection for the client. A balancer ends only the calls that it has sent here. */
  private void reset() {
    loop.note(link, "is reset");
    isReset = true;
    if (server != null) {
      link.order.during(server::reset);
    } else {
      List.copyOf(open).forEach(exchange -> exchange.close(refusal));
      closed();
    }
  }

  private Duration latency() {
    return link.oneWay().plus(loop.millis(0.1, 1));
  }

  /**
   * Puts bytes behind those that wait for the bandwidth, and returns the time until all have left.
   */
  private Duration enqueue(Lane direction, int bytes) {
    long end =
        Math.max(loop.now(), busyUntil.getOrDefault(direction, 0L))
            + link.transferTime(bytes).toNanos();
    busyUntil.put(direction, end);
    return Duration.ofNanos(end - loop.now());
  }

  private static Object brief(MessageLite message) {
    return message.getSerializedSize() > FRAME_BYTES
        ? message.getSerializedSize() + " bytes"
        : message;
  }

  private void transmit(Lane direction, int bytes, Runnable arrival) {
    Duration latency = latency();
    if (link.isFaultDue()) {
      if (loop.chance(0.5)) {
        link.disturbed(Duration.ZERO);
        cut();
      } else {
        latency = loop.millis(10, 3_000);
        link.disturbed(latency);
        if (direction == toMember) {
          holdRequests(latency);
        }
      }
    }
    if (direction == toClient && loop.now() < requestsHeldUntil) {
      link.workedOneWay(Duration.ofNanos(loop.now() - silentSince));
      silentSince = loop.now();
    }
    if (!isCut) {
      Duration transfer = enqueue(direction, bytes);
      link.transferring(transfer);
      latency = latency.plus(transfer).plus(untilRetransmission(direction));
      direction.send(
          direction == toClient ? latency.plus(link.member.clientDelay()) : latency, arrival);
    }
  }

  /**
   * Returns how long lost packets delay a message. If earlier data is already waiting for its
   * retransmission, the message gets through together with that data.
   */
  private Duration untilRetransmission(Lane direction) {
    long time = retransmittedAt.getOrDefault(direction, 0L);
    if (time <= loop.now()) {
      time = link.packetLoss().getsThroughAt(link.oneWay().multipliedBy(2));
      retransmittedAt.put(direction, time);
    }
    return Duration.ofNanos(time - loop.now());
  }

  private void holdRequests(Duration time) {
    if (loop.now() >= requestsHeldUntil) {
      silentSince = loop.now();
    }
    requestsHeldUntil = Math.max(requestsHeldUntil, loop.now() + time.toNanos());
  }

  /** One call: the end that the client sees, and the one that the member sees. */
  private final class Exchange extends ServerCall.Listener<MessageLite> {
    private final ServerCall<MessageLite, MessageLite> call;
    private final String name;
    private final CallHeaders headers;
    private final Queue<Runnable> unsent = new ArrayDeque<>(1); // frames that wait for the window
    private int bytesUnderWay;
    private @Nullable ClientStreamTracer
        tracer; // until the end: members keep this exchange for longer
    private @Nullable CallReceiver receiver; // from the first request on
    private boolean hasResponded;
    private boolean isLost; // with all its messages that are under way

    Exchange(ServerCall<MessageLite, MessageLite> call, Metadata headers) {
      this.call = call;
      this.name = call.getMethodDescriptor().getBareMethodName() + "#" + ++calls;
      this.headers = CallHeaders.of(headers);
      this.tracer = link.tracers.take(headers);
      open.add(this);
      call.request(1);
    }

    @Override
    public void onMessage(MessageLite request) {
      loop.note(link, name, ">", brief(request));
      call.request(1);
      toMember(request.getSerializedSize(), () -> receiver().receive(request));
    }

    @Override
    public void onHalfClose() {
      if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        toMember(0, () -> receiver().halfClosed());
      }
    }

    @Override
    public void onCancel() {
      if (!link.order.isHolding()) {
        loop.note(link, name, "is cancelled");
      }
      if (WatchGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
        watchCancellations.add(loop.now());
      }
      open.remove(this);
      tracer = null;
      unsent.clear();
      abort();
    }

    private CallReceiver receiver() {
      if (receiver == null) {
        var reply = new CallReply(this::send, this::ended);
        receiver = link.open(call.getMethodDescriptor(), headers, reply);
      }
      return receiver;
    }

    private void toMember(int bytes, Runnable arrival) {
      transmit(toMember, bytes, () -> arrive(arrival));
    }

    private void toClient(int bytes, Runnable arrival) {
      inWindow(bytes, arrival, then -> transmit(toClient, bytes, then));
    }

    private void inWindow(int bytes, Runnable arrival, Consumer<Runnable> sender) {
      Runnable arrived =
          () -> {
            bytesUnderWay -= bytes;
            fillWindow();
            arrive(arrival);
          };
      unsent.add(
          () -> {
            bytesUnderWay += bytes;
            sender.accept(arrived);
          });
      fillWindow();
    }

    private void fillWindow() {
      while (!unsent.isEmpty() && bytesUnderWay < link.window()) {
        unsent.remove().run();
      }
    }

    private void arrive(Runnable arrival) {
      if (!isLost) {
        arrival.run();
      }
    }

    private void send(MessageLite response) {
      int size = response.getSerializedSize();
      ClientStreamTracer caller = tracer;
      for (int frame = 0; frame < size / FRAME_BYTES && !isCut && open.contains(this); frame++) {
        boolean isFirst = frame == 0;
        inWindow(FRAME_BYTES, () -> frameArrived(caller, isFirst), this::sendFrame);
      }
      toClient(size % FRAME_BYTES, () -> respond(response));
    }

    private void sendFrame(Runnable arrival) {
      toClient.send(
          enqueue(toClient, FRAME_BYTES).plus(link.oneWay()).plus(link.member.clientDelay()),
          arrival);
    }

    private void frameArrived(@Nullable ClientStreamTracer caller, boolean isFirst) {
      if (tracer != null) {
        if (isFirst) {
          tracer.inboundMessage(0);
        }
        tracer.inboundWireSize(FRAME_BYTES);
        sendHeaders();
      } else if (caller != null) { // a real client sees the rest of a cancelled call at its socket
        caller.inboundWireSize(FRAME_BYTES);
      }
    }

    private void sendHeaders() {
      if (!hasResponded) {
        hasResponded = true;
        call.sendHeaders(new Metadata());
      }
    }

    private void respond(MessageLite response) {
      if (open.contains(this)) {
        loop.note(link, name, "<", brief(response));
        sendHeaders();
        call.sendMessage(response);
      }
    }

    private void ended(Status status) {
      toClient(0, () -> close(status));
    }

    private void close(Status status) {
      if (open.remove(this)) {
        tracer = null;
        if (!status.isOk()) {
          loop.note(link, name, "<", status.getCode(), status.getDescription());
        }
        abort();
        call.close(status, new Metadata());
      }
    }

    /** Tells the member, after the requests that are under way. */
    void abort() {
      if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        toMember.send(
            ABORT_LATENCY,
            () -> {
              if (receiver != null) {
                receiver.ended();
              }
            });
      }
    }
  }
}
