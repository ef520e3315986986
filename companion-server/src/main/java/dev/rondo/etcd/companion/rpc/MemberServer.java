package dev.rondo.etcd.companion.rpc;

import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.http.HttpApi;
import dev.rondo.etcd.companion.http.StatusPage;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC and HTTP server of one member. It exists as long as the member, keeps its port across
 * restarts, and can simulate faults.
 *
 * <p>While the server is {@linkplain #pause paused}, responses to requests that it has received are
 * buffered, limited by the flow-control window of each stream.
 *
 * <p>This class is thread-safe. Methods return when their effect is in force, and must not be
 * called on an event loop.
 */
public final class MemberServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberServer.class);

  /**
   * How much larger than allowed a message may be and still get etcd's answer. {@link RequestLimit}
   * can refuse only messages that were received completely.
   */
  private static final int EXCESS_BYTES = 30 * 1024 * 1024;

  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CLOSING_GRACE = Duration.ofMillis(100);

  /** About what the kernel takes in for a connection of a stopped process. */
  private static final int READ_AHEAD_BYTES = 256 * 1024;

  /** The server from one start to the next stop. */
  private record RunningServer(
      Server server, FaultGate gate, RecordingInterceptor calls, Future<?> leaderChecks) {
    void awaitEnd(Duration atMost) {
      try {
        server.awaitTermination(atMost.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private final InetSocketAddress address;
  private final @Nullable SslContext tls; // null without TLS
  private final EventLoopGroup loops;
  private final Executor executor;
  private @Nullable PortReservation reservation; // guarded by this; null while the server runs
  private volatile @Nullable RunningServer runningServer; // set under the lock; null while down
  private volatile Duration delay = Duration.ZERO; // set under the lock

  /**
   * Reserves the address, at which clients are refused until {@link #start}.
   *
   * @param address port 0 for any free port
   * @param loops NIO event loops; the caller shuts them down
   * @param executor runs request handlers, which do not block; the caller shuts it down
   * @throws IllegalStateException if the address is in use
   * @throws IllegalArgumentException if the TLS settings are invalid, or if the host is unknown
   */
  public MemberServer(
      InetSocketAddress address, Optional<ServerTls> tls, EventLoopGroup loops, Executor executor) {
    this.tls = tls.map(ServerTls::context).orElse(null);
    this.loops = loops;
    this.executor = executor;
    this.reservation = PortReservation.of(address);
    this.address = reservation.address();
  }

  /** Returns the address at which the server listens when it is started. It does not change. */
  public InetSocketAddress address() {
    return address;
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
          "the server of " + PortReservation.text(address) + " runs already");
    }
    var gate = new FaultGate(loops);
    gate.delay(delay);
    var leaderStreams = new LeaderStreams(memberAvailability.hasLeader());
    var interceptor = new MemberInterceptor(memberAvailability, leaderStreams);
    var guarded = guarded(services, interceptor, calls, new RequestLimit(limits.messageBytes()));
    var server =
        builder(gate, new HttpApi(guarded, pages))
            .maxInboundMessageSize(limits.messageBytes() + EXCESS_BYTES)
            .addServices(guarded)
            .build();
    listen(server);
    long election = memberAvailability.electionTimeout().toNanos();
    var looks =
        loops
            .next()
            .scheduleAtFixedRate(
                leaderStreams::checkLeader, election, election, TimeUnit.NANOSECONDS);
    runningServer = new RunningServer(server, gate, calls, looks);
  }

  private NettyServerBuilder builder(FaultGate gate, HttpApi http) {
    DisconnectedCallLogFilter.leaveOut();
    return NettyServerBuilder.forAddress(address)
        .channelFactory(() -> gate.listener(pipeline -> prepare(pipeline, http)))
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .executor(executor)
        .handshakeTimeout(HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        // etcd's defaults: clients that ping more often, or without a call, are disconnected.
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(false);
  }

  /** Handles TLS in front of gRPC, whose own handshake would refuse clients of HTTP/1. */
  private void prepare(ChannelPipeline pipeline, HttpApi http) {
    if (tls != null) {
      pipeline.addLast(tls.newHandler(pipeline.channel().alloc()));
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
        .map(ServerInterceptors::useInputStreamMessages)
        .map(service -> ServerInterceptors.intercept(service, limit))
        .toList();
  }

  private void listen(Server server) {
    giveUpReservation();
    try {
      server.start();
    } catch (IOException e) {
      throw PortReservation.inUse(address, e.getCause() instanceof IOException cause ? cause : e);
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
    runningServer.server().shutdown();
    runningServer.awaitEnd(grace);
    runningServer.calls().abort(runningServer.gate()::hangUp);
    end(runningServer);
  }

  private void end(RunningServer ending) {
    ending.leaderChecks().cancel(false);
    ending.server().shutdownNow();
    ending.awaitEnd(HANDSHAKE_TIMEOUT);
    runningServer = null;
    reserveAgain();
  }

  /**
   * Only logs a failure: the server has stopped, and the next start fails if the port is still
   * taken.
   */
  private void reserveAgain() {
    try {
      reservation = PortReservation.of(address);
    } catch (IllegalStateException e) {
      log.warn("another process has taken the port of a stopped member", e);
    }
  }

  /** Stops the server, gracefully if it is running, and releases the port. */
  @Override
  public synchronized void close() {
    stop(CLOSING_GRACE);
    giveUpReservation();
  }

  private void giveUpReservation() {
    if (reservation != null) {
      reservation.close();
      reservation = null;
    }
  }

  private RunningServer running() {
    if (runningServer == null) {
      throw new IllegalStateException(
          "the server of " + PortReservation.text(address) + " does not run");
    }
    return runningServer;
  }
}
