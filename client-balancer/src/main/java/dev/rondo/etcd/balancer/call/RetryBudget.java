package dev.rondo.etcd.balancer.call;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A token bucket that limits the retries of one connection to an initial burst followed by a steady
 * rate. It keeps thousands of callers from overloading a cluster that is rejecting their calls. The
 * limit does not apply to a call's first round through the endpoints.
 *
 * <p>Each retry takes a token, and waits in a queue if none is available. Each successful call adds
 * two tokens, so the queue drains within a few round trips once the cluster has recovered.
 */
public final class RetryBudget {
  private static final int PER_SUCCESS = 2;

  private final Scheduler scheduler;
  private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>(); // guarded by this
  private final Budget budget;
  private boolean isTimerRunning; // guarded by this
  private volatile boolean isFull = true;

  /** Creates a full budget. */
  public RetryBudget(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.budget = new Budget(FailoverLimits.RETRIES, scheduler::nanoTime);
  }

  /**
   * Takes a token. The returned future completes when a token is available, or after {@code
   * limitNanos} without a token.
   */
  CompletableFuture<Void> acquire(long limitNanos) {
    CompletableFuture<Void> turn;
    synchronized (this) {
      if (waiting.isEmpty() && budget.trySpend()) {
        isFull = false;
        return CompletableFuture.completedFuture(null);
      }
      turn = new CompletableFuture<>();
      waiting.add(turn);
      startTimer();
    }
    scheduler.unlessDone(turn, limitNanos, () -> turn.complete(null));
    if (scheduler.isClosed()) {
      // timers do not fire after the close; the caller detects the close itself
      turn.complete(null);
    }
    return turn;
  }

  /**
   * Adds tokens after a successful call. While the budget is full, this costs only one volatile
   * read.
   */
  void succeeded() {
    if (!isFull) {
      release(PER_SUCCESS);
    }
  }

  private void release(int gained) {
    List<CompletableFuture<Void>> turns = new ArrayList<>();
    synchronized (this) {
      budget.earn(gained);
      while (budget.tokens() > 0 && !waiting.isEmpty()) {
        CompletableFuture<Void> next = waiting.remove();
        if (!next.isDone()) {
          turns.add(next);
          budget.spend(1);
        }
      }
      isFull = budget.tokens() >= FailoverLimits.RETRIES.max();
      startTimer();
    }
    turns.forEach(turn -> turn.complete(null));
  }

  /** Starts the refill timer if retries are waiting. Must be called with the lock held. */
  private void startTimer() {
    if (isTimerRunning || waiting.isEmpty()) {
      return;
    }
    scheduler.after(Duration.ofNanos(TICK), this::onTimer);
    isTimerRunning = true;
  }

  private void onTimer() {
    synchronized (this) {
      isTimerRunning = false;
    }
    release(0);
  }
}
