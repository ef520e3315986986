package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.cluster.KnownCluster;
import dev.rondo.etcd.balancer.connector.ChannelContext;
import dev.rondo.etcd.balancer.dns.EventLoops;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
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

  private final ChannelContext context;
  private final KnownCluster cluster;
  private final ChannelBuilders builders;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicBoolean hasWarned = new AtomicBoolean(); // since the last replacement
  private final Backoff backoff; // guarded by the lock
  private Duration minAge = Duration.ZERO; // before the current one is replaced; likewise guarded
  private volatile ChannelGeneration current; // written under the lock
  private volatile boolean isClosed; // written under the lock

  /** Creates the first channel, which does not connect yet. */
  ChannelKeeper(ChannelContext context, KnownCluster cluster, Supplier<List<Endpoint>> endpoints) {
    this.context = context;
    this.cluster = cluster;
    this.backoff = new Backoff(context.scheduler(), MAX_BACKOFF);
    this.builders = new ChannelBuilders(context, endpoints);
    try {
      this.current = open(false);
    } catch (RuntimeException | Error e) {
      builders.close();
      throw e;
    }
  }

  /** Starts to connect, and to check the channel until the scheduler is closed. */
  void start() {
    current.start();
    context.scheduler().every(CHECK_INTERVAL, Runnable::run, this::check);
  }

  private ChannelGeneration open(boolean needsOwnLoops) {
    return new ChannelGeneration(
        context, cluster, builders.setUp(needsOwnLoops), this::over, this::eventLoopEnded);
  }

  /** Returns the current channel, which may be over. */
  ChannelGeneration current() {
    return current;
  }

  /** Returns the current channel, after replacing it if it is over. */
  ChannelGeneration working() {
    ChannelGeneration now = current;
    if (!now.isOver() || isClosed) {
      return now;
    }
    try {
      return replace(now, now.read(EndpointBalancer::hasNoEventLoops, false));
    } catch (RuntimeException e) { // it may come from the application's GrpcTuning
      if (!hasWarned.getAndSet(true)) {
        log.warn("cannot replace the gRPC channel that has failed; the client keeps trying", e);
      }
      return now;
    } catch (Error e) { // such as an OutOfMemoryError, which a log line would only make worse
      return now;
    }
  }

  /** Replaces a channel that is over, or that may be connecting on an event loop that has ended. */
  private void check() {
    ChannelGeneration now = working();
    now.start(); // in case memory ran out while it replaced another one
    // If gRPC fails to handle a failure, the tasks behind it wait until another one is added.
    now.run(balancer -> {});
    if (now.ownLoops() == null && builders.hasEndedEventLoop() && !now.isFullyConnected()) {
      replace(now, true);
    }
  }

  /** Handles a channel that gRPC has shut down, or that has no event loop left. */
  private void over(ChannelGeneration gone) {
    if (!isClosed) {
      replaceLater(gone);
      context.blockingExecutor().execute(gone::endLeftoverCalls);
    }
  }

  /** Tries to replace a channel that is over, until this or a call has replaced it. */
  private void replaceLater(ChannelGeneration gone) {
    Runnable replace =
        () -> {
          if (!isClosed && working().equals(gone)) {
            replaceLater(gone);
          }
        };
    context.scheduler().after(IDLE_REPLACE_DELAY, replace);
  }

  /** Replaces a channel whose event loop has ended or is blocked. Called on any thread. */
  private void eventLoopEnded(ChannelGeneration gone) {
    context.blockingExecutor().execute(() -> replace(gone, true));
  }

  /**
   * Replaces a channel, unless that has to wait because others have failed soon before. Calls fail
   * with gRPC's reason meanwhile, and are retried.
   */
  private ChannelGeneration replace(ChannelGeneration gone, boolean needsLoops) {
    ChannelGeneration next;
    lock.lock();
    try {
      if (!current.equals(gone) || isClosed || gone.age().compareTo(minAge) < 0) {
        return current;
      }
      if (gone.age().compareTo(STABLE) >= 0) {
        backoff.reset();
      }
      boolean avoidsShared = needsLoops || gone.ownLoops() != null || builders.hasEndedEventLoop();
      Duration nextMinAge = backoff.next();
      next = open(avoidsShared);
      minAge = nextMinAge;
      current = next;
      hasWarned.set(false);
    } finally {
      lock.unlock();
    }
    log.warn(
        "the gRPC channel has failed or is stuck, and the client is replacing it;"
            + " reconnecting to all members and resetting their health verdicts");
    context.listener().onEvent(new ConnectionEvent.ChannelReplaced());
    next.start();
    gone.shutDown();
    EventLoops.close(gone.ownLoops());
    return next;
  }

  /** See {@link EndpointChannel#replaceStuck}. */
  void replaceStuck(long nanos) {
    ChannelGeneration now = current;
    if (now.age().toNanos() > nanos) {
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
    builders.close();
  }
}
