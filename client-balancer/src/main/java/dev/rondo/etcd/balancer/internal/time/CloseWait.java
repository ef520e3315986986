package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * How every {@code close()} waits for the release of what it holds in etcd. Safe for use by many
 * threads.
 *
 * <ul>
 *   <li>An interrupt from before the close is what has asked for it, so it does not end the wait.
 *   <li>An interrupt during the wait leaves it half a second. In both cases the flag stays set.
 *   <li>A release continues when nobody waits for it. The close of the connection would end it, and
 *       so gives it until two seconds after its start.
 * </ul>
 *
 * <p>{@link TaskMonitor} covers the wait for the application's task, which comes first.
 */
public final class CloseWait {
  /** How long the close of a client waits for a release. */
  public static final Duration AT_CLIENT_CLOSE = Duration.ofSeconds(2);

  private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

  private record TrackedRelease(CompletableFuture<?> end, long start) {}

  private final Scheduler scheduler;
  private final Set<TrackedRelease> tracked = ConcurrentHashMap.newKeySet();

  CloseWait(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Notes that a release has started, and returns it. */
  public <T> CompletableFuture<T> track(CompletableFuture<T> release) {
    var started = new TrackedRelease(release, scheduler.nanoTime());
    tracked.add(started);
    var unused = release.whenComplete((value, failure) -> tracked.remove(started));
    return release;
  }

  /** Waits for the releases that have just started, but no longer than {@code timeout}. */
  public void awaitTracked(Duration timeout) {
    List<CompletableFuture<?>> recent = new ArrayList<>();
    Duration longest = Duration.ZERO;
    for (TrackedRelease release : tracked) {
      Duration left = AT_CLIENT_CLOSE.minus(scheduler.since(release.start()));
      if (!left.isNegative()) {
        recent.add(release.end());
        longest = Durations.max(longest, left);
      }
    }
    await(
        CompletableFuture.allOf(recent.toArray(CompletableFuture<?>[]::new)),
        Durations.min(longest, timeout));
  }

  /** Waits until {@code release} has ended in any way, but no longer than {@code timeout}. */
  public void await(Future<?> release, Duration timeout) {
    await(() -> release, timeout, timeout);
  }

  /**
   * Starts a release, and waits for it. An interrupt that its start causes comes during the wait.
   *
   * @param ifInterrupted replaces the timeout if the thread was interrupted before
   */
  public void await(Supplier<Future<?>> begin, Duration timeout, Duration ifInterrupted) {
    long start = scheduler.nanoTime();
    boolean isInterrupted = Thread.interrupted();
    Duration limit = isInterrupted ? ifInterrupted : timeout;
    Future<?> release = begin.get();
    if (isInterruptedWhileWaiting(release, limit)) {
      isInterrupted = true;
      Duration left = limit.minus(scheduler.since(start));
      var unused = isInterruptedWhileWaiting(release, Durations.min(left, AFTER_INTERRUPT));
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isInterruptedWhileWaiting(Future<?> release, Duration timeout) {
    try {
      if (!release.isDone()) {
        scheduler.await(release, timeout);
      }
      return false;
    } catch (InterruptedException e) {
      return true;
    }
  }
}
