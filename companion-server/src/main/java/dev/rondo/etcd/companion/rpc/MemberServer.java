package dev.rondo.etcd.companion.rpc;

import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.http.HttpApi;
import dev.rondo.etcd.companion.http.StatusPage;
import dev.rondo.etcd.companion.http.UnparsedMessages;
import dev.rondo.etcd.companion.recording.RecordingInterceptor;
import dev.rondo.etcd.companion.service.EtcdServices;
import dev.rondo.etcd.companion.watch.WatchHub;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC and HTTP server of one member. It exists as long as the member, keeps its ports across
 * restarts, and can simulate faults, which act on all ports.
 *
 * <p>While the server is {@linkplain #pause paused}, responses to requests that it has received are
 * buffered, limited by the flow-control window of each stream.
 *
 * <p>This class is thread-safe. Methods return when their effect is in force, and must not be
 * called on an event loop.
 */
public final class MemberServer implements AutoCloseable {
  /**
   * How much larger than allowed a message may be and still get etcd's answer. {@link RequestLimit}
   * can refuse only messages that were received completely.
   */
  private static final int EXCESS_BYTES = 30 * 1024 * 1024;

  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CLOSING_GRACE = Duration.ofMillis(100);

  /** About what the kernel takes in for a connection of a stopped process. */
  private static final int READ_AHEAD_BYTES = 256 * 1024;

  /** The server from one start to the next stop, with a server of gRPC for each port. */
  private record RunningServer(
      List<Server> servers, FaultGate gate, RecordingInterceptor calls, Future<?> leaderChecks) {
    void awaitEnd(Duration atMost) {
      long deadline = System.nanoTime() + atMost.toNanos();
      try {
        for (var server : servers) {
          server.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private final ReservedPorts ports; // changed under the lock
  private final Set<String> allowedOrigins;
  private final @Nullable SslContext tls; // null without TLS
  private final EventLoopGroup loops;
  private final Executor executor;
  private volatile @Nullable RunningServer runningServer; // set under the lock; null while down
  private volatile Duration delay = Duration.ZERO; // set under the lock

  /** Reserves one address for clients, and refuses requests from web pages. */
  public MemberServer(
      InetSocketAddress address, Optional<ServerTls> tls, EventLoopGroup loops, Executor executor) {
    this(
        List.of(new MemberPort(address, tls.isPresent(), /* isForMetrics= */ false)),
        tls,
        Set.of(),
        loops,
        executor);
  }

  /**
   * Reserves the ports, at which clients are refused until {@link #start}.
   *
   * @param ports at least one
   * @param tls must be present if a port has TLS
   * @param allowedOrigins those of the web pages that may call, or {@code *}
   * @param loops NIO event loops; the caller shuts them down
   * @param executor runs request handlers, which do not block; the caller shuts it down
   * @throws IllegalStateException if an address is in use
   * @throws IllegalArgumentException if the TLS settings are invalid, or if a host is unknown
   */
  public MemberServer(
      List<MemberPort> ports,
      Optional<ServerTls> tls,
      Set<String> allowedOrigins,
      EventLoopGroup loops,
      Executor executor) {
    this.tls = tls.map(ServerTls::context).orElse(null);
    this.allowedOrigins = Set.copyOf(allowedOrigins);
    this.loops = loops;
    this.executor = executor;
    this.ports = new ReservedPorts(ports);
  }

  /** Returns the first address at which the server listens when it is started. */
  public InetSocketAddress address() {
    return ports().get(0).address();
  }

  /** Returns the ports in the given order, none of them 0. They do not change. */
  public List<MemberPort> ports() {
    return ports.all();
  }

  /** Returns the number of open connections. Does not block. */
  public int connections() {
    var now = runningServer;
    return now == null ? 0 : now.gate().connections();
  }

  /** Returns the number of open streams of each client. Does not block. */
  public Map<String, Integer> streams() {
    var now = runningServer;
    return now == null ? Map.of() : now.calls().streams();
  }

  /**
   * Starts to serve clients.
   *
   * @throws IllegalStateException if the server is running already, or if another process has taken
   *     its port
   */
  public synchronized void start(Engine engine, WatchHub watches, RecordingInterceptor calls) {
    start(
        MemberAvailability.of(engine),
        calls,
        EtcdServices.of(engine, watches),
        StatusPage.allOf(engine),
        engine.limits());
  }

  synchronized void start(
      MemberAvailability memberAvailability,
      RecordingInterceptor calls,
      List<BindableService> services,
      Map<String, StatusPage> pages,
      RequestLimits limits) {
    if (runningServer != null) {
      throw new IllegalStateException(
          "the server at " + PortReservation.text(address()) + " is already running");
    }
    var gate = new FaultGate(loops);
    gate.delay(delay);
    var leaderStreams = new LeaderStreams(memberAvailability.hasLeader());
    var interceptor = new MemberInterceptor(memberAvailability, leaderStreams);
    var guarded = guarded(services, interceptor, calls, new RequestLimit(limits.messageBytes()));
    var forClients = new HttpApi(guarded, pages, allowedOrigins, limits);
    var servers =
        listen(
            gate,
            port ->
                port.isForMetrics()
                    ? builder(port, gate, HttpApi.metricsOnly(pages))
                    : builder(port, gate, forClients)
                        .maxInboundMessageSize(limits.messageBytes() + EXCESS_BYTES)
                        .addServices(guarded));
    long election = memberAvailability.electionTimeout().toNanos();
    var looks =
        loops
            .next()
            .scheduleAtFixedRate(
                leaderStreams::checkLeader, election, election, TimeUnit.NANOSECONDS);
    runningServer = new RunningServer(servers, gate, calls, looks);
  }

  private NettyServerBuilder builder(MemberPort port, FaultGate gate, HttpApi http) {
    DisconnectedCallLogFilter.install();
    return NettyServerBuilder.forAddress(port.address())
        .channelFactory(() -> gate.listener(pipeline -> prepare(pipeline, port, http)))
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .executor(executor)
        .handshakeTimeout(HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        // etcd's defaults: clients that ping more often, or without a call, are disconnected.
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(false);
  }

  /** Handles TLS in front of gRPC, whose own handshake would refuse clients of HTTP/1. */
  private void prepare(ChannelPipeline pipeline, MemberPort port, HttpApi http) {
    if (port.hasTls()) {
      pipeline.addLast(Objects.requireNonNull(tls).newHandler(pipeline.channel().alloc()));
    }
    pipeline.addLast(new ProtocolSwitch(http));
  }

  private static List<ServerServiceDefinition> guarded(
      List<BindableService> services,
      MemberInterceptor interceptor,
      RecordingInterceptor calls,
      RequestLimit limit) {
    // Reports all services as serving, as etcd does as soon as it listens.
    var health = new HealthStatusManager().getHealthService();
    return Stream.concat(services.stream(), Stream.of(health))
        .map(service -> ServerInterceptors.intercept(service, interceptor, calls))
        .map(UnparsedMessages::of)
        .map(service -> ServerInterceptors.intercept(service, limit))
        .toList();
  }

  /** Listens on all ports, or on none. */
  private List<Server> listen(FaultGate gate, Function<MemberPort, NettyServerBuilder> builders) {
    var started = new ArrayList<Server>();
    for (var port : ports.all()) {
      try {
        started.add(bind(builders.apply(port)));
      } catch (IOException e) {
        gate.reset();
        started.forEach(Server::shutdownNow);
        throw PortReservation.inUse(
            port.address(), e.getCause() instanceof IOException cause ? cause : e);
      }
    }
    ports.release();
    return started;
  }

  /**
   * Keeps the reservation meanwhile where the system allows that, or another process may take the
   * port.
   */
  private Server bind(NettyServerBuilder builder) throws IOException {
    try {
      return builder.build().start();
    } catch (IOException reserved) {
      ports.release();
      return builder.build().start();
    }
  }

  /**
   * Behaves like a stopped process: connections stay open and new ones are accepted, but nothing is
   * processed or sent. Requests are read only if calls are being recorded.
   *
   * @throws IllegalStateException if the server is not running
   */
  public synchronized void pause() {
    running().gate().shut(running().calls().holdIfRecording() ? READ_AHEAD_BYTES : 0);
  }

  /**
   * Resumes a paused server, which then processes everything that was held back, in its original
   * order.
   *
   * @throws IllegalStateException if the server is not running
   */
  public synchronized void resume() {
    running().calls().release();
    running().gate().open();
  }

  /** Returns how late the server's bytes reach its clients. Does not block. */
  public Duration delay() {
    return delay;
  }

  /**
   * Delays all bytes to clients, including those that are held already, and also after a restart.
   * Zero ends the delay.
   */
  public synchronized void delay(Duration delay) {
    this.delay = delay;
    if (runningServer != null) {
      runningServer.gate().delay(delay);
    }
  }

  /**
   * Behaves like a killed process: resets connections and refuses new ones. Does nothing if the
   * server is not running.
   */
  public synchronized void kill() {
    if (runningServer != null) {
      runningServer.calls().abort(runningServer.gate()::reset);
      end(runningServer);
    }
  }

  /**
   * Refuses clients and ends their connections, after a failure and before {@link #close}. Needs no
   * lock and no event loop, and next to no memory.
   */
  public void cutOff() {
    var now = runningServer;
    if (now != null) {
      now.calls().expectDisconnect();
      now.gate().cutOff();
    }
  }

  /**
   * Asks clients to reconnect elsewhere, waits up to {@code grace} for calls to complete, and
   * closes all connections. A paused server cannot notify its clients and is killed instead. Does
   * nothing if the server is not running.
   */
  public synchronized void stop(Duration grace) {
    if (runningServer == null) {
      return;
    }
    if (runningServer.gate().isShut()) {
      kill();
      return;
    }
    runningServer.servers().forEach(Server::shutdown);
    runningServer.awaitEnd(grace);
    runningServer.calls().abort(runningServer.gate()::hangUp);
    end(runningServer);
  }

  private void end(RunningServer ending) {
    ending.leaderChecks().cancel(false);
    ending.servers().forEach(Server::shutdownNow);
    ending.awaitEnd(HANDSHAKE_TIMEOUT);
    runningServer = null;
    ports.reserveAgain();
  }

  /** Stops the server, gracefully if it is running, and releases the ports. */
  @Override
  public synchronized void close() {
    stop(CLOSING_GRACE);
    ports.release();
  }

  private RunningServer running() {
    if (runningServer == null) {
      throw new IllegalStateException(
          "the server at " + PortReservation.text(address()) + " is not running");
    }
    return runningServer;
  }
}
