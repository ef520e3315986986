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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  private static final Status BAD_GATEWAY =
      Status.UNAVAILABLE.withDescription("HTTP status code 502");

  private final NetworkLink link;
  private final EventLoop loop;
  private final Lane toMember;
  private final Lane toClient;
  private final Set<Exchange> open = new LinkedHashSet<>(); // for the client
  private final Runnable onKill = this::memberKilled;
  private @Nullable SocketServer server; // null for the connection of a balancer
  private boolean isCut;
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
    loop.note(link, "connects");
  }

  /** Returns the address at which a client gets this connection. */
  SocketAddress listen() {
    SocketServer started = new SocketServer(loop, this, this::closed);
    server = started;
    return started.address();
  }

  boolean isCut() {
    return isCut;
  }

  /** Handles that the client or the balancer has closed the connection. */
  void closed() {
    link.member.onKill().remove(onKill);
    link.closed(this);
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    return define(name, Exchange::new);
  }

  /** Returns the method of a balancer that has no member to ask. */
  static @Nullable ServerMethodDefinition<?, ?> refusing(String name) {
    return define(
        name,
        (call, headers) -> {
          call.close(BAD_GATEWAY, new Metadata());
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
    if (server != null) {
      link.order.during(server::reset);
    } else {
      List.copyOf(open).forEach(exchange -> exchange.close(BAD_GATEWAY));
      closed();
    }
  }

  private Duration latency() {
    return loop.millis(0.1, 1);
  }

  private void transmit(Lane direction, Runnable arrival) {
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
      direction.send(
          direction == toClient ? latency.plus(link.member.clientDelay()) : latency, arrival);
    }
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
    private @Nullable CallReceiver receiver; // from the first request on
    private boolean hasResponded;
    private boolean isLost; // with all its messages that are under way

    Exchange(ServerCall<MessageLite, MessageLite> call, Metadata headers) {
      this.call = call;
      this.name = call.getMethodDescriptor().getBareMethodName() + "#" + ++calls;
      this.headers = CallHeaders.of(headers);
      open.add(this);
      call.request(1);
    }

    @Override
    public void onMessage(MessageLite request) {
      loop.note(link, name, ">", request);
      call.request(1);
      toMember(() -> receiver().receive(request));
    }

    @Override
    public void onHalfClose() {
      if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        toMember(() -> receiver().halfClosed());
      }
    }

    @Override
    public void onCancel() {
      if (!link.order.isHolding()) {
        loop.note(link, name, "is cancelled");
      }
      open.remove(this);
      abort();
    }

    private CallReceiver receiver() {
      if (receiver == null) {
        var reply = new CallReply(response -> toClient(() -> respond(response)), this::ended);
        receiver = link.open(call.getMethodDescriptor(), headers, reply);
      }
      return receiver;
    }

    private void toMember(Runnable arrival) {
      transmit(toMember, () -> arrive(arrival));
    }

    private void toClient(Runnable arrival) {
      transmit(toClient, () -> arrive(arrival));
    }

    private void arrive(Runnable arrival) {
      if (!isLost) {
        arrival.run();
      }
    }

    private void respond(MessageLite response) {
      if (open.contains(this)) {
        loop.note(link, name, "<", response);
        if (!hasResponded) {
          hasResponded = true;
          call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
      }
    }

    private void ended(Status status) {
      toClient(() -> close(status));
    }

    private void close(Status status) {
      if (open.remove(this)) {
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
