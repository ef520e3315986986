package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.dns.EventLoops;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A channel over all endpoints of a connection, with its own balancer and credentials. Thread-safe.
 *
 * <p>It uses a {@link ManagedChannel} and replaces it when gRPC gives it up. gRPC does so
 * permanently ("panic mode") when anything throws in the channel's synchronization context, such as
 * an {@link OutOfMemoryError}. If that has also ended the event loops that all channels share, the
 * new channel gets its own event loop.
 */
public final class EndpointChannel extends Channel {
  private static final Logger log = ConnectionLog.get();

  /** A channel that fails after this time may be replaced immediately again. */
  private static final Duration STABLE = Duration.ofMinutes(1);

  /** The maximum time for which a channel that fails at once is kept, with gRPC's reason. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** How soon a channel that is over is replaced if no call needs it. */
  private static final Duration IDLE_REPLACE_DELAY = Duration.ofMillis(100);

  /**
   * A {@link ManagedChannel} with all that belongs to it.
   *
   * @param made when it was made, in nanoseconds
   * @param replaceableAfter the time after which another channel may replace it, even if it fails
   *     earlier
   */
  private record Generation(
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
  private final KnownCluster cluster = new KnownCluster();
  private final ReentrantLock lock = new ReentrantLock();
  private final Scheduler scheduler;
  private final Backoff backoff; // guarded by the lock
  private final Transport transport;
  private volatile List<Endpoint> endpoints;
  private volatile Generation current; // written under the lock
  private volatile boolean isClosed; // written under the lock
  private volatile boolean isIncompatible;

  /**
   * Creates a channel that does not connect before {@link #start}.
   *
   * @param endpoints may be empty; calls then wait for {@link #endpoints(List)}
   */
  public EndpointChannel(ChannelContext context, List<Endpoint> endpoints) {
    this.context = context;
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

  private Generation open(boolean needsOwnLoops, Duration replaceableAfter) {
    MemberProbes probes = new MemberProbes(scheduler, context.addToken());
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
        .nameResolverFactory(new EndpointResolver.Provider(() -> endpoints))
        .userAgent(context.settings().userAgent())
        .disableServiceConfigLookUp()
        .disableRetry() // see RetryRules; gRPC's own layer takes 1.4 kB for each call
        .directExecutor() // our listeners never block; code that may has its own executor
        .offloadExecutor(context.blockingExecutor())
        .idleTimeout(Integer.MAX_VALUE, TimeUnit.DAYS) // endpoints stay connected between calls
        .maxInboundMessageSize(context.settings().maxResponseBytes());
  }

  /** Starts to connect all endpoints. */
  public void start() {
    current.start();
  }

  /** Returns the current channel, after replacing it if it is over. */
  private Generation replaceIfOver() {
    Generation now = current;
    if (!now.balancer().isOver() || isClosed) {
      return now;
    }
    try {
      return replace(now, now.balancer().hasNoEventLoops());
    } catch (RuntimeException | Error e) { // such as an OutOfMemoryError: the next call retries
      return now;
    }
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
          if (!isClosed && replaceIfOver().balancer().equals(gone)) {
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
      next = open(needsLoops || gone.ownLoops() != null, backoff.next());
      current = next;
    } finally {
      lock.unlock();
    }
    log.warn("gRPC gave up its channel after a failure that it has logged; connecting again");
    context.listener().onEvent(new ConnectionEvent.ChannelReplaced());
    next.start();
    gone.shutDown();
    EventLoops.close(gone.ownLoops());
    return next;
  }

  private boolean isOlderThan(Generation generation, Duration age) {
    return scheduler.since(generation.made()).compareTo(age) >= 0;
  }

  /**
   * Creates a call that ignores the cancellation and the deadline of the caller's {@link Context}:
   * a request that a gRPC service sends to etcd continues after the service has responded.
   */
  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    Context callers = Context.current();
    if (callers == Context.ROOT) {
      return replaceIfOver().intercepted().newCall(method, options);
    }
    Context lasting = callers.fork();
    Context before = lasting.attach();
    try {
      return replaceIfOver().intercepted().newCall(method, options);
    } finally {
      lasting.detach(before);
    }
  }

  @Override
  public String authority() {
    return current.channel().authority();
  }

  /**
   * Replaces the endpoints with others of the same scheme, and waits until calls use them. That is
   * immediate unless gRPC's threads are blocked; the wait ends after one second.
   */
  public void endpoints(List<Endpoint> endpoints) {
    this.endpoints = endpoints;
    isIncompatible = false;
    CountDownLatch inUse = new CountDownLatch(1);
    ContextClassLoaderGuard.start(
        () ->
            replaceIfOver().balancer().run(balancer -> balancer.updateEndpoints(inUse::countDown)));
    try {
      var unused = inUse.await(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the list will be used, only later
    }
  }

  /** Fails all calls, because a library is missing or incompatible and no endpoint can be found. */
  public void fail(LinkageError error) {
    isIncompatible = true;
    Status failure = FailureReason.incompatibleLibrary(error);
    replaceIfOver().balancer().run(balancer -> balancer.handleNameResolutionError(failure));
  }

  /** Returns whether no endpoint can be found because a library is missing or incompatible. */
  public boolean isIncompatible() {
    return isIncompatible;
  }

  /** Returns the latest endpoint list. */
  public List<Endpoint> endpoints() {
    return endpoints;
  }

  /**
   * Replaces all connections with ones that use the current credentials, one endpoint at a time.
   * Unary calls complete on the old connections; streams are evicted.
   */
  public void replaceConnections() {
    ContextClassLoaderGuard.start(
        () -> replaceIfOver().balancer().run(EndpointBalancer::replaceConnections));
  }

  /** Returns the status of all endpoints, in the order of the endpoint list. */
  public List<EndpointStatus> statuses() {
    return current.balancer().statuses();
  }

  /**
   * Replaces a gRPC channel that no longer ends calls. The new one has its own event loop, because
   * the shared ones have ended or are blocked.
   *
   * @param nanos for how long a call has been in flight; a channel that is younger is not replaced
   */
  public void replaceStuck(long nanos) {
    Generation now = current;
    if (scheduler.nanoTime() - now.made() > nanos) {
      replace(now, true);
    }
  }

  /** Returns the settings of the connection. */
  public ConnectionSettings settings() {
    return context.settings();
  }

  public KnownCluster cluster() {
    return cluster;
  }

  boolean isLeaderless() {
    return current.balancer().isLeaderless();
  }

  /** Handles the Raft term of a response. */
  public void observeTerm(long seen) {
    if (cluster.leader().isNewTerm(seen)) {
      current.balancer().run(EndpointBalancer::probeAll);
    }
  }

  /** Handles a new token, with which members may report more. */
  public void tokenChanged() {
    current.balancer().run(EndpointBalancer::tokenChanged);
  }

  /** Handles a refusal by a member that is a learner or sees no leader. */
  public void refused(Endpoint endpoint, Code code) {
    current.balancer().run(balancer -> balancer.refused(endpoint, code));
  }

  /** Blocks for a moment, and then ends the calls that gRPC has not ended after {@link #close}. */
  public void endLeftoverCalls() {
    current.balancer().endLeftoverCalls();
  }

  /**
   * Closes all connections; calls in flight fail. Waits until the event loops have ended that no
   * other connection uses, because they need the class loader of the application until then.
   */
  public void close() {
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
