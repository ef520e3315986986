package dev.rondo.etcd.balancer.call;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the retries of a connection to a burst and then a steady rate, so that thousands of
 * callers do not overload a cluster that refuses their calls. Retries at endpoints that a call has
 * not tried yet are not limited.
 *
 * <p>Each retry takes a token, and waits in a queue if there is none. Each successful call returns
 * two tokens, so the queue is empty a few round trips after the cluster has recovered.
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
    this.budget = new Budget(MoveLimits.RETRIES, scheduler::nanoTime);
  }

  /** Returns a future that completes when there is a token, or after {@code limitNanos}. */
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
      turn.complete(null); // the connection is closed, which the caller detects itself
    }
    return turn;
  }

  /** Returns tokens after a successful call. Costs one volatile read while the budget is full. */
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
      isFull = budget.tokens() >= MoveLimits.RETRIES.max();
      startTimer();
    }
    turns.forEach(turn -> turn.complete(null));
  }

  /** Called with the lock held. */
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
