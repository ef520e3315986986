package dev.rondo.etcd.balancer.internal.runtime;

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
 * Implements the waiting in all {@code close()} methods. Closing an object such as a lock or a
 * lease starts a <em>release</em>, which is the request that removes it from etcd, and then waits
 * for that release by the following rules. Thread-safe.
 *
 * <ul>
 *   <li>If the thread was interrupted before the close, the close still waits, because that
 *       interrupt is presumably the reason for closing.
 *   <li>If the thread is interrupted during the wait, the close waits for at most another 0.5 s. In
 *       both cases, the interrupt status stays set.
 *   <li>A release continues even if nobody waits for it. Closing the connection would abort it, so
 *       the connection first waits until the release has had 2 s since its start.
 *   <li>The release of a lost lock is delayed until the lock holder has stopped working. Closing
 *       the connection also allows for that delay.
 * </ul>
 *
 * <p>If an application's task has to finish before the release starts, {@link TaskMonitor} handles
 * that earlier wait.
 */
public final class CloseWait {
  /**
   * Limits how long closing a client waits for one release, counted from the start of the release.
   */
  public static final Duration AT_CLIENT_CLOSE = Duration.ofSeconds(2);

  /**
   * Limits how long closing a client waits for all tracked releases together, including delayed
   * releases.
   */
  public static final Duration AT_CLIENT_CLOSE_IN_TOTAL = Duration.ofSeconds(5);

  private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

  /**
   * A release that has not finished yet.
   *
   * @param delay the longest time that the release may wait before it sends its request
   * @param atClose see {@link #trackDelayed}
   */
  private record TrackedRelease(
      CompletableFuture<?> end, long start, Duration delay, BooleanSupplier atClose) {}

  private final Scheduler scheduler;
  private final Set<TrackedRelease> tracked = ConcurrentHashMap.newKeySet();

  CloseWait(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Registers a release that has just started, so that closing the client waits for it. Returns
   * {@code release}.
   */
  public <T> CompletableFuture<T> track(CompletableFuture<T> release) {
    trackDelayed(release, Duration.ZERO, () -> true);
    return release;
  }

  /**
   * Like {@link #track}, but for a release that first waits up to {@code delay} for application
   * code to finish.
   *
   * @param atClose called on the thread that closes the client, which may be the very thread that
   *     the release is waiting for. It returns false if the release cannot continue until the close
   *     has returned, and the close then does not wait for this release.
   */
  public void trackDelayed(CompletableFuture<?> release, Duration delay, BooleanSupplier atClose) {
    var started = new TrackedRelease(release, scheduler.nanoTime(), delay, atClose);
    tracked.add(started);
    var unused = release.whenComplete((value, failure) -> tracked.remove(started));
  }

  /**
   * Waits for the tracked releases that have started recently, but no longer than {@code timeout}.
   * Called when the client is closed.
   */
  public void awaitTracked(Duration timeout) {
    long start = scheduler.nanoTime();
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    awaitRecent(release -> true, timeout);
    boolean isNewlyInterrupted = !wasInterrupted && Thread.currentThread().isInterrupted();
    if (!isNewlyInterrupted) {
      // Delayed releases may have been added during the first wait: a campaign that is closing may
      // have found that its task has called System.exit.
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

  /**
   * Waits until {@code release} has succeeded, failed or been cancelled, but no longer than {@code
   * timeout}.
   */
  public void await(Future<?> release, Duration timeout) {
    await(() -> release, timeout, timeout);
  }

  /**
   * Starts a release with {@code begin}, and waits for it. If starting the release interrupts this
   * thread, that counts as an interrupt during the wait.
   *
   * @param ifInterrupted the timeout to use instead of {@code timeout} if the thread was already
   *     interrupted when this method was called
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
