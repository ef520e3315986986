package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.CompactionRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * When and how far the history is compacted without a client's request: in each interval, up to the
 * revision of some intervals ago, less some revisions.
 */
record AutoCompaction(Duration interval, long keptIntervals, long keptRevisions) {
  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

  static AutoCompaction keeping(long revisions) {
    return new AutoCompaction(REVISION_INTERVAL, 0, revisions);
  }

  /** Divides the retention into equal intervals of at most an hour. */
  static AutoCompaction olderThan(Duration retention) {
    long intervals = retention.minusNanos(1).toHours() + 1;
    var interval = Collections.max(List.of(retention.dividedBy(intervals), SHORTEST_INTERVAL));
    return new AutoCompaction(interval, intervals, 0);
  }

  /** Compacts until the scheduler is shut down. Skips the intervals without a leader. */
  void start(ScheduledExecutorService scheduler, Supplier<Optional<Engine>> leader) {
    var revisions = new ArrayDeque<Long>();
    var unused =
        scheduler.scheduleWithFixedDelay(
            () -> leader.get().ifPresent(engine -> compact(engine, revisions)),
            0,
            interval.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void compact(Engine leader, Queue<Long> revisions) {
    revisions.add(leader.store().revision());
    if (revisions.size() > keptIntervals) {
      long revision = revisions.remove() - keptRevisions;
      if (revision > Math.max(1, leader.store().compactRevision())) {
        // If it fails, the next one makes up for it.
        var unused = leader.compact(CompactionRequest.newBuilder().setRevision(revision).build());
      }
    }
  }
}
