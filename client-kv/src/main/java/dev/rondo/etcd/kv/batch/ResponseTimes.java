package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells from the response times of gets whether waiting for a batch makes a get faster or slower.
 * All times are in nanoseconds. Thread-safe.
 *
 * <p>On a cluster with spare capacity, waiting only adds to the response time. If requests are
 * queuing in the client or in etcd, batches shorten those queues. As in the CoDel algorithm, the
 * sign of a queue is that <em>all</em> responses are slow for a while. A distant cluster, jitter or
 * one slow member leave some responses as fast as ever.
 */
final class ResponseTimes {
  /** A response is slow if it takes this many times as long as without load. */
  private static final double SLOW = 1.5;

  /** A queue shows in this many slow responses in a row, over as many unloaded response times. */
  private static final int RUN = 32;

  /** With fewer gets in flight on average, batches would be too small to make up for the wait. */
  private static final int MIN_CONCURRENCY = 6;

  /**
   * For how many unloaded response times gets are batched before the client looks for a queue
   * again. The batches themselves remove the queue, so only separate gets can show whether it
   * persists.
   */
  private static final int HOLD = 1024;

  /** Each response moves an estimate by this fraction, so that outliers have little effect. */
  private static final int STEP = 16;

  private static final long NONE = Long.MAX_VALUE;

  private final Scheduler scheduler;
  private final AtomicInteger events = new AtomicInteger(); // counts sent gets and responses

  // The following fields are written under the lock.
  private volatile long usual; // follows the median; 0 before the first response
  private volatile long busyUntil;
  private long unloaded;
  private long fastestWhileBusy = NONE;
  private long slowInARow;
  private long slowSince;
  private long slowTotal; // the sum of the response times since slowSince

  ResponseTimes(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.busyUntil = scheduler.nanoTime();
  }

  /**
   * Starts to time a request for this number of gets, and returns the action to run if the request
   * succeeds.
   */
  Runnable start(int gets) {
    long start = scheduler.nanoTime();
    int ifAlone = events.getAndAdd(gets) + 1;
    return () -> {
      long now = scheduler.nanoTime();
      add(now - start, events.getAndIncrement() == ifAlone, now);
    };
  }

  /**
   * Records a response time. Any request can lower the unloaded response time. That time must also
   * be able to rise, for example after the leader has moved, but a lasting queue must not come to
   * count as distance. So it rises only with a get that was alone, or after a period of batching.
   */
  private synchronized void add(long took, boolean wasAlone, long now) {
    if (usual == 0) {
      usual = took;
      unloaded = took;
    }
    long before = usual;
    long step = before / STEP + 1;
    usual = Math.max(before - step, Math.min(before + step, took));
    if (busyUntil - now > 0) {
      fastestWhileBusy = Math.min(fastestWhileBusy, took);
      return;
    }
    if (fastestWhileBusy != NONE) {
      unloaded = fastestWhileBusy;
      fastestWhileBusy = NONE;
    }
    unloaded = Math.min(took, wasAlone ? unloaded + step : unloaded);
    if (took <= SLOW * unloaded) {
      slowInARow = 0;
    } else if (++slowInARow == 1) {
      slowSince = now;
      slowTotal = 0;
    } else {
      slowTotal += took;
      long duration = now - slowSince;
      if (slowInARow >= RUN && duration >= RUN * unloaded) {
        slowInARow = 0;
        if (slowTotal >= MIN_CONCURRENCY * duration) {
          busyUntil = now + HOLD * unloaded;
        }
      }
    }
  }

  /**
   * Returns how long a get may wait for the requests in flight, or 0 if there is no queue. A
   * request that takes more than twice the usual time may be at a slow member, and must not hold up
   * other gets.
   */
  long worthwhileWait() {
    return busyUntil - scheduler.nanoTime() > 0 ? 2 * usual : 0;
  }
}
