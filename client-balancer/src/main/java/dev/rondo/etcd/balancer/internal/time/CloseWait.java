package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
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
 *   <li>The release of a lost lock is delayed until the holder has stopped. The close of the
 *       connection allows for that delay too.
 * </ul>
 *
 * <p>{@link TaskMonitor} covers the wait for the application's task, which comes first.
 */
public final class CloseWait {
  /** How long the close of a client waits for a release. */
  public static final Duration AT_CLIENT_CLOSE = Duration.ofSeconds(2);

  /** Limits the wait of a client's close as a whole, including that for delayed releases. */
  public static final Duration AT_CLIENT_CLOSE_IN_TOTAL = Duration.ofSeconds(5);

  private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

  /**
   * A release that has not ended yet.
   *
   * @param delay for how long the release may wait before it sends its request
   * @param atClose see {@link #trackDelayed}
   */
  private record TrackedRelease(
      CompletableFuture<?> end, long start, Duration delay, BooleanSupplier atClose) {}

  private final Scheduler scheduler;
  private final Set<TrackedRelease> tracked = ConcurrentHashMap.newKeySet();

  CloseWait(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Notes that a release has started, and returns it. */
  public <T> CompletableFuture<T> track(CompletableFuture<T> release) {
    trackDelayed(release, Duration.ZERO, () -> true);
    return release;
  }

  /**
   * Notes a release that first waits for the application's code, for {@code delay} at most.
   *
   * @param atClose runs on a thread that closes the client, which may be the thread that the
   *     release waits for. It returns false if the release cannot continue until the close returns.
   */
  public void trackDelayed(CompletableFuture<?> release, Duration delay, BooleanSupplier atClose) {
    var started = new TrackedRelease(release, scheduler.nanoTime(), delay, atClose);
    tracked.add(started);
    var unused = release.whenComplete((value, failure) -> tracked.remove(started));
  }

  /** Waits for the releases that have just started, but no longer than {@code timeout}. */
  public void awaitTracked(Duration timeout) {
    long start = scheduler.nanoTime();
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    awaitRecent(release -> true, timeout);
    boolean isNewlyInterrupted = !wasInterrupted && Thread.currentThread().isInterrupted();
    if (!isNewlyInterrupted) {
      // A closing campaign may have found meanwhile that its task has called System.exit.
      awaitRecent(release -> !release.delay().isZero(), timeout.minus(scheduler.since(start)));
    }
  }

  private void awaitRecent(Predicate<TrackedRelease> filter, Duration timeout) {
    List<CompletableFuture<?>> recent = new ArrayList<>();
    Duration longest = Duration.ZERO;
    for (TrackedRelease release : tracked) {
      Duration left = AT_CLIENT_CLOSE.plus(release.delay()).minus(scheduler.since(release.start()));
      if (!left.isNegative() && filter.test(release) && release.atClose().getAsBoolean()) {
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
