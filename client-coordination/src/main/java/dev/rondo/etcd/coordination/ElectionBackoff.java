package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** How long a candidate waits after a failure before it stands again. Used by its thread only. */
final class ElectionBackoff {
  private static final Duration INITIAL = Duration.ofMillis(100);
  private static final Duration MAX = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final Backoff backoff;

  ElectionBackoff(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.backoff = new Backoff(scheduler, INITIAL, MAX, 0);
  }

  /** Starts again with the shortest wait if the candidate has led for longer than the longest. */
  void led(Duration term) {
    if (term.compareTo(MAX) > 0) {
      backoff.reset();
    }
  }

  /** Starts again with the shortest wait. */
  void reset() {
    backoff.reset();
  }

  /**
   * Returns the wait of {@link #await} as a future, which the close of the connection completes.
   */
  CompletableFuture<Void> pause() {
    CompletableFuture<Void> pause = new CompletableFuture<>();
    scheduler.afterOrAtClose(backoff.next(), () -> pause.complete(null));
    return pause;
  }

  /** Waits twice as long as the last time, or until the thread is interrupted, which it stays. */
  void await() {
    try {
      scheduler.await(pause(), MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
