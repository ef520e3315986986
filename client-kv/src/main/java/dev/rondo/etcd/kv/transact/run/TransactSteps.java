package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls and pauses of one transaction, within one deadline. One thread makes them, and any
 * other may cancel them.
 */
final class TransactSteps {
  static final String OPERATION = "transact";

  /** With longer pauses, a transaction that has lost a few times would starve. */
  private static final Duration MAX_BACKOFF = Duration.ofMillis(100);

  private static final Duration MAX_COMMIT_TIME = Duration.ofMillis(500);

  private final Calls calls;
  private final SharedDeadline deadline;

  /** In nanoseconds. A commit that is sent with less time left is likely to end unknown. */
  private final long commitTime;

  private final Backoff backoff;
  private final AtomicInteger conflicts = new AtomicInteger();
  private volatile boolean isQueued; // for a thread

  /** Nobody ends the first one. That of an asynchronous call replaces it before the first step. */
  private OperationFuture<?> caller;

  TransactSteps(Calls calls) {
    // The blind retry of an applied commit would look like a conflict, and the code would run
    // again.
    this.calls = calls.followUp().with(calls.settings().with(call -> call.idempotent(false)));
    long timeout = Timer.nanos(calls.settings().timeout());
    this.backoff = new Backoff(calls.scheduler(), MAX_BACKOFF);
    this.deadline = new SharedDeadline(this.calls, OPERATION);
    this.caller = newFuture(Runnable::run);
    this.commitTime = Math.min(timeout / 20, MAX_COMMIT_TIME.toNanos());
  }

  /** Makes a call with the time that is left, and waits for it. */
  <R> R await(Function<Calls, CompletableFuture<R>> step) {
    requireActive();
    return Blocking.await(caller.step(step.apply(deadline.calls())));
  }

  /** Throws unless a commit has time enough to be answered. */
  void requireTimeToCommit() {
    requireTime(commitTime);
  }

  /**
   * Throws unless a run that has waited has time enough for its reads as well. Under overload, all
   * work would otherwise go to runs that are too late.
   */
  void requireTimeToRun() {
    requireTime(2 * commitTime);
  }

  private void requireTime(long nanos) {
    requireActive();
    if (deadline.nanosLeft() < nanos) {
      throw timedOut();
    }
  }

  /** Notes whether the call waits for a thread. */
  void queued(boolean waits) {
    isQueued = waits;
  }

  /** Notes that a run was in vain. */
  void conflicted() {
    conflicts.incrementAndGet();
  }

  /** Blocks until the turn has begun, or it is too late for it. */
  void awaitTurn(Future<?> begun) {
    try {
      calls.scheduler().await(begun, Duration.ofNanos(deadline.nanosLeft()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // for requireActive
      return;
    }
    if (!begun.isDone()) {
      throw timedOut();
    }
  }

  /** Pauses after a conflict. */
  void backOff() {
    long pause = backoff.next().toNanos();
    requireTime(pause + 2 * commitTime);
    try {
      calls.scheduler().sleep(Duration.ofNanos(pause));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // for requireActive
    }
  }

  /** Throws if the caller has given up, or the deadline has expired. */
  void requireActive() {
    if (caller.isDone() || Thread.currentThread().isInterrupted()) {
      throw notApplied(Code.CANCELLED, caller.isDone() ? "the call was cancelled" : "interrupted");
    }
    if (deadline.nanosLeft() <= 0) {
      throw timedOut();
    }
  }

  /**
   * Returns the future of an asynchronous call, with which the steps end.
   *
   * @param timedOut runs at the deadline, unless the future has ended
   */
  <R extends @Nullable Object> OperationFuture<R> startFuture(
      Executor completion, Consumer<OperationFuture<R>> timedOut) {
    OperationFuture<R> future = newFuture(completion);
    caller = future;
    deadline.unlessDone(future, () -> timedOut.accept(future));
    return future;
  }

  private <R extends @Nullable Object> OperationFuture<R> newFuture(Executor completion) {
    return new OperationFuture<>(OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), completion);
  }

  EtcdException timedOut() {
    String detail =
        "the transaction was not committed within %s, after %s conflicts"
            .formatted(DurationText.of(calls.settings().timeout()), conflicts);
    if (isQueued) {
      detail +=
          ": it waited for a thread (each executor runs at most "
              + RunQueue.MAX_RUNS
              + " asynchronous transactions at a time)";
    }
    return calls.timedOut(OPERATION, WriteOutcome.NOT_APPLIED, detail, null);
  }

  static EtcdException notApplied(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, OPERATION, detail, null);
  }
}
