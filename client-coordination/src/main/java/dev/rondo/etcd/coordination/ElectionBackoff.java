package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The exponential backoff before a candidate rejoins an election. Used only by the candidate's
 * thread.
 */
final class ElectionBackoff {
  private static final Duration INITIAL = Duration.ofMillis(100);
  private static final Duration MAX = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final Backoff backoff;

  ElectionBackoff(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.backoff = new Backoff(scheduler, INITIAL, MAX, 0);
  }

  /**
   * Records how long the candidate was the leader before its task failed. Resets the backoff if
   * that was longer than the maximum delay.
   */
  void led(Duration term) {
    if (term.compareTo(MAX) > 0) {
      backoff.reset();
    }
  }

  /** Resets the backoff to its initial delay. */
  void reset() {
    backoff.reset();
  }

  /**
   * Returns a future that completes after the next delay, or as soon as the connection is closed.
   */
  CompletableFuture<Boolean> pause() {
    return scheduler.pause(backoff.next());
  }

  /**
   * Blocks for the next delay, which is twice the previous delay, up to the maximum. An interrupt
   * ends the wait early, and the interrupt flag stays set.
   */
  void await() {
    try {
      scheduler.await(pause(), MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
