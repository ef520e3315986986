package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The deadline of an operation, which all its calls share. Immutable. */
public final class SharedDeadline {
  private final Calls calls;
  private final String operation;
  private final long end;

  /** Starts the timeout of {@code calls}. */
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
   * Returns calls with the time that is left, whose errors name the whole operation and its
   * timeout.
   */
  public Calls calls() {
    Duration left = Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(nanosLeft()) + 1);
    Duration limit = Durations.clamp(left, Duration.ofMillis(1), calls.settings().timeout());
    return calls.with(calls.settings().with(call -> call.stepOf(operation, limit)));
  }

  /**
   * Runs {@code timedOut} at the deadline, unless {@code awaited} ends before. The close of the
   * connection drops the timer, so it must end the wait in another way.
   */
  public void unlessDone(CompletableFuture<?> awaited, Runnable timedOut) {
    calls.scheduler().unlessDone(awaited, nanosLeft(), timedOut);
  }
}
