package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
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
  private static final double CAPACITY = 1_000;
  private static final double PER_SECOND = 200;
  private static final double PER_SUCCESS = 2;
  private static final Duration PERIOD = Duration.ofMillis(50);

  private final Scheduler scheduler;
  private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>(); // guarded by this
  private double tokens = CAPACITY; // guarded by this
  private long refilled; // guarded by this
  private boolean isTimerRunning; // guarded by this
  private volatile boolean isFull = true;

  /** Creates a full budget. */
  public RetryBudget(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.refilled = scheduler.nanoTime();
  }

  /** Returns a future that completes when there is a token, or after {@code limitNanos}. */
  CompletableFuture<Void> acquire(long limitNanos) {
    CompletableFuture<Void> turn;
    synchronized (this) {
      refill();
      if (waiting.isEmpty() && tokens >= 1) {
        tokens--;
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

  private void release(double gained) {
    List<CompletableFuture<Void>> turns = new ArrayList<>();
    synchronized (this) {
      refill();
      tokens = Math.min(CAPACITY, tokens + gained);
      while (tokens >= 1 && !waiting.isEmpty()) {
        CompletableFuture<Void> next = waiting.remove();
        if (!next.isDone()) {
          turns.add(next);
          tokens--;
        }
      }
      isFull = tokens >= CAPACITY;
      startTimer();
    }
    turns.forEach(turn -> turn.complete(null));
  }

  /** Called with the lock held. */
  private void refill() {
    long now = scheduler.nanoTime();
    tokens = Math.min(CAPACITY, tokens + PER_SECOND * (now - refilled) / 1e9);
    refilled = now;
  }

  /** Called with the lock held. */
  private void startTimer() {
    if (isTimerRunning || waiting.isEmpty()) {
      return;
    }
    scheduler.after(PERIOD, this::onTimer);
    isTimerRunning = true;
  }

  private void onTimer() {
    synchronized (this) {
      isTimerRunning = false;
    }
    release(0);
  }
}
