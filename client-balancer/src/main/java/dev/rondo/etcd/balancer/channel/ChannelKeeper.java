package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.dns.EventLoops;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.probe.ProbeSender;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import dev.rondo.etcd.balancer.transport.InterceptedChannel;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a working {@link ManagedChannel}, and replaces it when gRPC gives it up. gRPC does so
 * permanently ("panic mode") when anything throws in the channel's synchronization context, such as
 * an {@link OutOfMemoryError}. If that has also ended the event loops that all channels share, the
 * new channel gets its own event loop. Thread-safe.
 */
final class ChannelKeeper {
  private static final Logger log = ConnectionLog.get();

  /** A channel that fails after this time may be replaced immediately again. */
  private static final Duration STABLE = Duration.ofMinutes(1);

  /** The maximum time for which a channel that fails at once is kept, with gRPC's reason. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** How soon a channel that is over is replaced if no call needs it. */
  private static final Duration IDLE_REPLACE_DELAY = Duration.ofMillis(100);

  /** How often the channel is checked, because a full heap keeps it from reporting its end. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /**
   * A {@link ManagedChannel} with all that belongs to it.
   *
   * @param made when it was made, in nanoseconds
   * @param replaceableAfter the time after which another channel may replace it, even if it fails
   *     earlier
   */
  record Generation(
      ManagedChannel channel,
      Channel intercepted,
      BalancerProvider balancer,
      @Nullable EventLoopGroup ownLoops,
      long made,
      Duration replaceableAfter) {

    /** Starts to connect. */
    void start() {
      ContextClassLoaderGuard.start(() -> channel.getState(true));
    }

    /** Closes all connections; calls in flight fail. */
    void shutDown() {
      ContextClassLoaderGuard.start(channel::shutdownNow);
      balancer.deregister();
    }

    /**
     * Waits until all connections are closed. If their event loops ended before, gRPC would log
     * failures. An interrupt before the wait does not end it.
     */
    void awaitTermination() {
      boolean isInterrupted = Thread.interrupted();
      try {
        var unused = channel.awaitTermination(1, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private final ChannelContext context;
  private final KnownCluster cluster;
  private final Supplier<List<Endpoint>> endpoints;
  private final Scheduler scheduler;
  private final Transport transport;
  private final ReentrantLock lock = new ReentrantLock();
  private final Backoff backoff; // guarded by the lock
  private volatile Generation current; // written under the lock
  private volatile boolean isClosed; // written under the lock

  /** Creates the first channel, which does not connect yet. */
  ChannelKeeper(ChannelContext context, KnownCluster cluster, Supplier<List<Endpoint>> endpoints) {
    this.context = context;
    this.cluster = cluster;
    this.endpoints = endpoints;
    this.scheduler = context.scheduler();
    this.backoff = new Backoff(scheduler, MAX_BACKOFF);
    this.transport = Transport.open(context);
    try {
      this.current = open(false, Duration.ZERO);
    } catch (RuntimeException | Error e) {
      transport.close();
      throw e;
    }
  }

  /** Starts to connect, and to check the channel until the scheduler is closed. */
  void start() {
    current.start();
    scheduler.every(CHECK_INTERVAL, Runnable::run, this::check);
  }

  private Generation open(boolean needsOwnLoops, Duration replaceableAfter) {
    ProbeSender probes = new ProbeSender(scheduler, context.probeCredentials(), cluster.store());
    BalancerProvider balancer =
        new BalancerProvider(context, transport, probes, cluster, this::over);
    Transport.ChannelSetup setup = transport.setUp("rondo:///etcd", this::configure, needsOwnLoops);
    ManagedChannel channel = ContextClassLoaderGuard.start(() -> balancer.build(setup.builder()));
    Channel intercepted =
        new InterceptedChannel(
            channel, context.settings().tuning().interceptors(), () -> eventLoopEnded(balancer));
    probes.setChannel(intercepted);
    return new Generation(
        channel, intercepted, balancer, setup.ownLoops(), scheduler.nanoTime(), replaceableAfter);
  }

  @SuppressWarnings("deprecation") // nameResolverFactory has no replacement before gRPC 1.83
  private void configure(ManagedChannelBuilder<?> builder) {
    builder
        .nameResolverFactory(new EndpointResolver.Provider(endpoints))
        .userAgent(context.settings().userAgent())
        .disableServiceConfigLookUp()
        .disableRetry() // see RetryRules; gRPC's own layer takes 1.4 kB for each call
        .directExecutor() // our listeners never block; code that may has its own executor
        .offloadExecutor(context.blockingExecutor())
        .idleTimeout(Integer.MAX_VALUE, TimeUnit.DAYS) // endpoints stay connected between calls
        .maxInboundMessageSize(context.settings().maxResponseBytes());
  }

  /** Returns the current channel, which may be over. */
  Generation current() {
    return current;
  }

  /** Returns the current channel, after replacing it if it is over. */
  Generation working() {
    Generation now = current;
    BalancerProvider.Health health = now.balancer().health();
    if (health == BalancerProvider.Health.WORKING || isClosed) {
      return now;
    }
    try {
      return replace(now, health == BalancerProvider.Health.WITHOUT_EVENT_LOOPS);
    } catch (RuntimeException | Error e) { // such as an OutOfMemoryError: the next call retries
      return now;
    }
  }

  /** Replaces a channel that is over, or that may be connecting on an event loop that has ended. */
  private void check() {
    Generation now = working();
    now.start(); // in case memory ran out while it replaced another one
    // If gRPC fails to handle a failure, the tasks behind it wait until another one is added.
    now.balancer().run(balancer -> {});
    if (now.ownLoops() == null && transport.hasEndedEventLoop() && !isFullyConnected(now)) {
      replace(now, true);
    }
  }

  private static boolean isFullyConnected(Generation generation) {
    return generation.balancer().statuses().stream()
        .allMatch(status -> status.state() == EndpointStatus.State.CONNECTED);
  }

  /** Handles a channel that gRPC has shut down, or that has no event loop left. */
  private void over(BalancerProvider balancer) {
    if (!isClosed) {
      replaceLater(balancer);
      context.blockingExecutor().execute(balancer::endLeftoverCalls);
    }
  }

  /** Tries to replace a channel that is over, until this or a call has replaced it. */
  private void replaceLater(BalancerProvider gone) {
    Runnable replace =
        () -> {
          if (!isClosed && working().balancer().equals(gone)) {
            replaceLater(gone);
          }
        };
    scheduler.after(IDLE_REPLACE_DELAY, replace);
  }

  /**
   * Replaces the channel with this balancer, because one of its event loops has ended or is
   * blocked. Called on any thread.
   */
  private void eventLoopEnded(BalancerProvider balancer) {
    context
        .blockingExecutor()
        .execute(
            () -> {
              Generation now = current;
              if (now.balancer().equals(balancer)) {
                replace(now, true);
              }
            });
  }

  /**
   * Replaces a channel, unless that has to wait because others have failed soon before. Calls fail
   * with gRPC's reason meanwhile, and are retried.
   */
  private Generation replace(Generation gone, boolean needsLoops) {
    Generation next;
    lock.lock();
    try {
      if (!current.equals(gone) || isClosed || !isOlderThan(gone, gone.replaceableAfter())) {
        return current;
      }
      if (isOlderThan(gone, STABLE)) {
        backoff.reset();
      }
      boolean avoidsShared = needsLoops || gone.ownLoops() != null || transport.hasEndedEventLoop();
      next = open(avoidsShared, backoff.next());
      current = next;
    } finally {
      lock.unlock();
    }
    log.warn("gRPC gave up its channel after a failure; connecting again");
    context.listener().onEvent(new ConnectionEvent.ChannelReplaced());
    next.start();
    gone.shutDown();
    EventLoops.close(gone.ownLoops());
    return next;
  }

  private boolean isOlderThan(Generation generation, Duration age) {
    return scheduler.since(generation.made()).compareTo(age) >= 0;
  }

  /** See {@link EndpointChannel#replaceStuck}. */
  void replaceStuck(long nanos) {
    Generation now = current;
    if (scheduler.nanoTime() - now.made() > nanos) {
      replace(now, true);
    }
  }

  /** See {@link EndpointChannel#close}. */
  void close() {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      isClosed = true;
    } finally {
      lock.unlock();
    }
    current.shutDown();
    current.awaitTermination();
    EventLoops.close(current.ownLoops());
    EventLoops.awaitEnd(current.ownLoops());
    transport.close();
  }
}
