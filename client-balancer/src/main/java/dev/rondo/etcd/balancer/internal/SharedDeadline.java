package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A single deadline for an operation that consists of several calls. Each call gets only the time
 * that is left. Immutable.
 */
public final class SharedDeadline {
  private final Calls calls;
  private final String operation;
  private final long end;

  /** Creates a deadline that starts now and lasts for the timeout of {@code calls}. */
  public SharedDeadline(Calls calls, String operation) {
    this.calls = calls;
    this.operation = operation;
    this.end = calls.scheduler().nanoTime() + Timer.nanos(calls.settings().timeout());
  }

  /** Returns the time that is left, which is negative after the deadline. */
  public long nanosLeft() {
    return end - calls.scheduler().nanoTime();
  }

  /**
   * Returns a {@link Calls} whose timeout is the time that is left. Its error messages show the
   * name and the full timeout of the whole operation, rather than those of the single call.
   */
  public Calls calls() {
    Duration left = Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(nanosLeft()) + 1);
    Duration limit = Durations.clamp(left, Duration.ofMillis(1), calls.settings().timeout());
    return calls.with(calls.settings().with(call -> call.stepOf(operation, limit)));
  }

  /**
   * Runs {@code timedOut} at the deadline, unless {@code awaited} completes first. Closing the
   * connection discards the timer, so the caller needs another way to end the wait in that case.
   */
  public void unlessDone(CompletableFuture<?> awaited, Runnable timedOut) {
    calls.scheduler().unlessDone(awaited, nanosLeft(), timedOut);
  }
}
