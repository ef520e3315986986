package dev.rondo.etcd.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the time limits of a {@link Contender}, which alternates between calling etcd and
 * waiting for other holders. There are two modes:
 *
 * <ul>
 *   <li>For {@code acquire}, a single timeout covers both the calls and the waiting.
 *   <li>For {@code tryAcquire}, the waiting has its own limit. The timeout covers only the calls,
 *       and restarts after each wait.
 * </ul>
 *
 * <p>After construction, a timer is used only in the task loop ({@link Recipes#tasks}).
 */
final class ContenderTimer {
  private final TaskLoop tasks;
  private final Duration timeout;
  private final Duration callersTimeout;
  private final @Nullable Duration wait; // null if the timeout also covers the waiting
  private final long start;
  private long deadline;
  private @Nullable Timer timer;

  private ContenderTimer(Recipes recipes, Duration timeout, @Nullable Duration wait) {
    this.tasks = recipes.tasks();
    this.timeout = timeout;
    this.callersTimeout = wait == null ? timeout : recipes.kv().settings().timeout();
    this.wait = wait;
    this.start = now();
    this.deadline = start + timeout.toNanos();
  }

  /**
   * Returns a timer with a single timeout, which covers both the calls and the wait for other
   * holders.
   */
  static ContenderTimer ofTimeout(Recipes recipes, Duration timeout) {
    return new ContenderTimer(recipes, checked("timeout", timeout), null);
  }

  /**
   * Returns a timer with separate limits: {@code wait} for other holders, and {@code timeout} for
   * the calls.
   */
  static ContenderTimer ofWait(Recipes recipes, Duration wait, Duration timeout) {
    return new ContenderTimer(recipes, timeout, checked("wait", wait));
  }

  private static Duration checked(String name, Duration time) {
    if (Objects.requireNonNull(time, name).isNegative()
        || time.compareTo(Contender.MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "%s must be between 0 s and %s, but was %s"
              .formatted(name, DurationText.of(Contender.MAX_TIMEOUT), DurationText.of(time)));
    }
    return time;
  }

  /**
   * Returns the timeout as the caller set it, for messages. The actual timeout may be shorter,
   * because a repeated attempt gets only the remaining time.
   */
  Duration callersTimeout() {
    return callersTimeout;
  }

  /**
   * Returns whether the timeout includes the wait for other holders, so that they can be the cause
   * of a timeout.
   */
  boolean timeoutCoversWait() {
    return wait == null;
  }

  boolean mayWait() {
    return wait == null || now() - start < wait.toNanos();
  }

  /** Returns the timeout for the next call. */
  Duration timeLeft() {
    return Duration.ofNanos(Math.max(MILLISECONDS.toNanos(1), deadline - now()));
  }

  void start(Runnable onTimeout) {
    runAt(deadline, onTimeout);
  }

  /**
   * Called when the contender starts to wait for other holders. If that wait has its own limit, the
   * limit replaces the timeout until {@link #endWait}.
   */
  void beginWait(Runnable onWaitOver) {
    if (wait != null) {
      deadline = now() + timeout.toNanos(); // for creating the watches
      runAt(start + wait.toNanos(), onWaitOver);
    }
  }

  /**
   * Called when the contender stops waiting and calls etcd again. If the wait has its own limit,
   * this restarts the timeout.
   */
  void endWait(Runnable onTimeout) {
    if (wait != null) {
      deadline = now() + timeout.toNanos();
      runAt(deadline, onTimeout);
    }
  }

  void stop() {
    Timer.stop(timer);
  }

  private void runAt(long time, Runnable task) {
    stop();
    timer = tasks.after(time - now(), task);
  }

  private long now() {
    return tasks.scheduler().nanoTime();
  }
}
