package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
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

  /**
   * For how many unloaded response times gets keep waiting after the last sign of a queue. The
   * batches themselves remove that sign.
   */
  private static final int HOLD = 1024;

  /** Each response moves an estimate by this fraction, so that outliers have little effect. */
  private static final int STEP = 16;

  private final Scheduler scheduler;
  private final AtomicInteger events = new AtomicInteger(); // counts sent gets and responses

  // The following fields are written under the lock.
  private volatile long usual; // follows the median; 0 before the first response
  private volatile long busyUntil;
  private long unloaded;
  private long slowInARow;
  private long slowSince;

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
   * Records a response time. Any request can lower the unloaded response time. Only a get that was
   * alone can raise it, for example after the leader has moved, because otherwise a lasting queue
   * would come to count as distance.
   */
  private synchronized void add(long took, boolean wasAlone, long now) {
    if (usual == 0) {
      usual = took;
      unloaded = took;
    }
    long before = usual;
    long step = before / STEP + 1;
    usual = Math.max(before - step, Math.min(before + step, took));
    unloaded = Math.min(took, wasAlone ? unloaded + step : unloaded);
    if (took <= SLOW * unloaded) {
      slowInARow = 0;
    } else if (++slowInARow == 1) {
      slowSince = now;
    } else if (slowInARow >= RUN && now - slowSince >= RUN * unloaded) {
      busyUntil = now + HOLD * unloaded;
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
