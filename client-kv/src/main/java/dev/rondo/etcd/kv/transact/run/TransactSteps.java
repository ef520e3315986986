package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs the blocking steps of one {@code transact} call (requests, backoffs, and the wait for a
 * commit turn) within the call's deadline. One thread at a time performs the steps, and any other
 * thread may cancel them.
 */
final class TransactSteps {
  static final String OPERATION = "transact";

  /**
   * The maximum backoff after a conflict. With longer backoffs, a transaction that has had a few
   * conflicts would starve.
   */
  private static final Duration MAX_BACKOFF = Duration.ofMillis(100);

  /** The upper limit for {@link #commitMargin}, which is otherwise 5% of the timeout. */
  private static final Duration MAX_COMMIT_MARGIN = Duration.ofMillis(500);

  private final Calls calls;
  private final SharedDeadline deadline;

  /**
   * The time that must be left for a commit to be sent, in nanoseconds. A commit that is sent with
   * less time left is likely to time out with an unknown outcome.
   */
  private final long commitMargin;

  private final Backoff backoff;
  private final AtomicInteger conflicts = new AtomicInteger();
  private volatile boolean isQueued; // waiting for a thread

  /**
   * The caller's future; when it is cancelled, so is the current request. A blocking call keeps the
   * initial placeholder, which never completes. An asynchronous call replaces the placeholder
   * before its first step.
   */
  private OperationFuture<?> caller;

  TransactSteps(Calls calls) {
    // Turn off idempotent. If a commit was applied but its response was lost, a retry would look
    // like a conflict, and the function would run and take effect a second time.
    this.calls = calls.followUp().with(calls.settings().with(call -> call.idempotent(false)));
    long timeout = Timer.nanos(calls.settings().timeout());
    this.backoff = new Backoff(calls.scheduler(), MAX_BACKOFF);
    this.deadline = new SharedDeadline(this.calls, OPERATION);
    this.caller = newFuture(Runnable::run);
    this.commitMargin = Math.min(timeout / 20, MAX_COMMIT_MARGIN.toNanos());
  }

  /** Sends a request with the remaining time as its timeout, and blocks until it completes. */
  <R> R await(Function<Calls, CompletableFuture<R>> step) {
    requireActive();
    return Blocking.await(caller.step(step.apply(deadline.calls())));
  }

  /** Throws if too little time is left for a commit to be answered. */
  void requireTimeToCommit() {
    requireTime(commitMargin);
  }

  /**
   * Throws if too little time is left for both the reads and the commit. Called before a run that
   * has been queued or is a retry. Without this check, an overloaded client would spend all its
   * effort on runs that cannot finish in time.
   */
  void requireTimeToRun() {
    requireTime(2 * commitMargin);
  }

  private void requireTime(long nanos) {
    requireActive();
    if (deadline.nanosLeft() < nanos) {
      throw timedOut();
    }
  }

  /** Records whether the call is waiting for a thread, for the timeout message. */
  void queued(boolean waits) {
    isQueued = waits;
  }

  /** Counts a run whose result was discarded, for the timeout message. */
  void conflicted() {
    conflicts.incrementAndGet();
  }

  /**
   * Blocks until the commit turn has begun or the thread is interrupted. Throws if the deadline
   * expires first.
   */
  void awaitTurn(Future<?> begun) {
    try {
      calls.scheduler().await(begun, Duration.ofNanos(deadline.nanosLeft()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next requireActive reports it
      return;
    }
    if (!begun.isDone()) {
      throw timedOut();
    }
  }

  /**
   * Sleeps for the backoff after a conflict. Throws instead if there would be no time left for
   * another run.
   */
  void backOff() {
    long pause = backoff.next().toNanos();
    requireTime(pause + 2 * commitMargin);
    try {
      calls.scheduler().sleep(Duration.ofNanos(pause));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next requireActive reports it
    }
  }

  /**
   * Throws if the call has been cancelled, the thread has been interrupted, or the deadline has
   * expired.
   */
  void requireActive() {
    if (caller.isDone() || Thread.currentThread().isInterrupted()) {
      throw notApplied(Code.CANCELLED, caller.isDone() ? "the call was cancelled" : "interrupted");
    }
    if (deadline.nanosLeft() <= 0) {
      throw timedOut();
    }
  }

  /**
   * Creates the future of an asynchronous call. Once that future is done, no further step is
   * performed.
   *
   * @param timedOut runs at the deadline, unless the future is already done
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
    String advice =
        conflicts.get() > 0
            ? "Reduce the contention for its keys, or use a longer timeout"
            : Advice.TIMEOUT;
    if (isQueued) {
      advice = "Start fewer transactions at a time, or use a longer timeout";
      detail +=
          ": it waited for a thread (each executor runs at most "
              + RunQueue.MAX_RUNS
              + " asynchronous transactions at a time)";
    }
    return notApplied(Code.DEADLINE_EXCEEDED, calls.withReasonOr(advice, detail, null));
  }

  static EtcdException notApplied(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, OPERATION, detail, null);
  }
}
