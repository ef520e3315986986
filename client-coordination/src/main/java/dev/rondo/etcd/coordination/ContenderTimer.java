package dev.rondo.etcd.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The time limits of a {@link Contender}, which in turn calls etcd and waits for others. Either one
 * timeout covers both, or the wait has a limit of its own and the timeout starts again after each
 * wait. Once created, it is used in the recipes' tasks only.
 */
final class ContenderTimer {
  private final TaskLoop tasks;
  private final Duration timeout;
  private final Duration callersTimeout;
  private final @Nullable Duration wait; // null if the timeout covers it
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

  /** Returns the limits of an attempt that fails after this time, whatever it waits for. */
  static ContenderTimer ofTimeout(Recipes recipes, Duration timeout) {
    return new ContenderTimer(recipes, checked("timeout", timeout), null);
  }

  /** Returns the limits of an attempt whose calls have a timeout apart from the wait. */
  static ContenderTimer ofWait(Recipes recipes, Duration wait, Duration timeout) {
    return new ContenderTimer(recipes, timeout, checked("wait", wait));
  }

  private static Duration checked(String name, Duration time) {
    if (Objects.requireNonNull(time, name).isNegative() || time.compareTo(Contender.LONGEST) > 0) {
      throw new IllegalArgumentException(
          "%s must be between 0 s and %s, but was %s"
              .formatted(name, DurationText.of(Contender.LONGEST), DurationText.of(time)));
    }
    return time;
  }

  /** Returns the timeout for messages. A repeated attempt has only the rest of it. */
  Duration callersTimeout() {
    return callersTimeout;
  }

  /** Returns whether other holders can be the reason for a timeout. */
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

  /** The contender begins to wait for others. */
  void beginWait(Runnable onWaitOver) {
    if (wait != null) {
      deadline = now() + timeout.toNanos(); // for creating the watches
      runAt(start + wait.toNanos(), onWaitOver);
    }
  }

  /** The contender calls etcd again. */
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
