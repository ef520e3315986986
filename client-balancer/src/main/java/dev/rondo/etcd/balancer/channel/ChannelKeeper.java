package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.transport.EventLoops;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Holds the current gRPC {@link ManagedChannel}, and replaces it when it has failed or is stuck.
 * Thread-safe.
 *
 * <p>gRPC fails a channel permanently ("panic mode") when any task in the channel's synchronization
 * context throws, for example an {@link OutOfMemoryError}. If the error has also terminated the
 * event loops that all channels share, the new channel gets its own event loop.
 */
final class ChannelKeeper {
  private static final Logger log = ConnectionLog.get();

  /** How long a channel must have lasted for the backoff between replacements to be reset. */
  private static final Duration STABLE = Duration.ofMinutes(1);

  /**
   * The maximum backoff between replacements, if each new channel fails soon after its creation.
   * During the backoff, the failed channel stays in place, so that calls fail with gRPC's reason.
   */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /**
   * How soon a failed channel is replaced in the background. A new call does not wait for this
   * delay, but replaces the channel itself.
   */
  private static final Duration IDLE_REPLACE_DELAY = Duration.ofMillis(100);

  /**
   * How often the channel is checked for failure. Polling is needed because a channel may be unable
   * to report its failure when the heap is full.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private final ChannelContext context;
  private final KnownCluster cluster;
  private final ChannelBuilders builders;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicBoolean hasWarned = new AtomicBoolean(); // reset by each replacement
  private final Backoff backoff; // guarded by the lock
  // How old the current channel must be before it may be replaced. Guarded by the lock.
  private Duration minAge = Duration.ZERO;
  private volatile ChannelGeneration current; // written under the lock
  private volatile boolean isClosed; // written under the lock

  /** Creates the first channel without connecting it. */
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

  /** Starts connecting, and starts the periodic check, which runs until the scheduler is closed. */
  void start() {
    current.start();
    context.scheduler().every(CHECK_INTERVAL, Runnable::run, this::check);
  }

  private ChannelGeneration open(boolean needsOwnLoops) {
    return new ChannelGeneration(
        context, cluster, builders.setUp(needsOwnLoops), this::over, this::eventLoopEnded);
  }

  /** Returns the current channel, even if it has failed. */
  ChannelGeneration current() {
    return current;
  }

  /**
   * Returns the current channel, after replacing it if it has failed. If the replacement is not
   * possible yet, returns the failed channel.
   */
  ChannelGeneration working() {
    ChannelGeneration now = current;
    if (!now.isOver() || isClosed) {
      return now;
    }
    try {
      return replace(now, now.read(EndpointBalancer::hasNoEventLoops, false));
    } catch (RuntimeException e) { // for example, from the application's GrpcTuning
      if (!hasWarned.getAndSet(true)) {
        log.warn(
            "cannot replace the gRPC channel that has failed; the client keeps trying. If the stack"
                + " trace points to your GrpcTuning code, correct that code",
            e);
      }
      return now;
    } catch (Error e) { // such as an OutOfMemoryError, which logging would only make worse
      return now;
    }
  }

  /**
   * The periodic check. Replaces the channel if it has failed. Also replaces it if a shared event
   * loop has terminated and an endpoint is not connected, because the connection attempt may be
   * stuck on that event loop.
   */
  private void check() {
    ChannelGeneration now = working();
    now.start(); // in case replace() ran out of memory before it started the new channel
    // If gRPC's own exception handler throws, the remaining tasks in the synchronization context
    // stay queued until another task is added. This empty task makes them run.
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

  /**
   * Keeps trying to replace a failed channel in the background, until it has been replaced here or
   * by a call.
   */
  private void replaceLater(ChannelGeneration gone) {
    Runnable replace =
        () -> {
          if (!isClosed && working().equals(gone)) {
            replaceLater(gone);
          }
        };
    context.scheduler().after(IDLE_REPLACE_DELAY, replace);
  }

  /**
   * Replaces a channel whose event loop has terminated or is blocked. May be called on any thread.
   */
  private void eventLoopEnded(ChannelGeneration gone) {
    context.blockingExecutor().execute(() -> replace(gone, true));
  }

  /**
   * Replaces the channel {@code gone}, and returns the current channel. If channels have been
   * failing in quick succession, does nothing until {@code gone} has reached {@link #minAge}. In
   * the meantime, call attempts fail with gRPC's reason and are retried.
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
      next = NettyThreadLocals.removeAfter(() -> open(avoidsShared));
      minAge = nextMinAge;
      current = next;
      hasWarned.set(false);
    } finally {
      lock.unlock();
    }
    log.warn(
        "the gRPC channel has failed or is stuck, and the client is replacing it; reconnecting to"
            + " all members and resetting their health verdicts. If this recurs, check whether"
            + " the process is overloaded, and look for an OutOfMemoryError or another exception"
            + " earlier in the log");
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
