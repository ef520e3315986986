package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.range.RangeReader;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out by reads whether a compaction has removed changes that a watch needs. Before 3.4.36 and
 * 3.5.18, etcd does not always say so. It may drop the deletes of the compacted revision itself,
 * but still accepts a watch from there. Before 3.4.31 and 3.5.13 it also continues a compacted
 * watch with later changes if the queue of its stream is full.
 */
final class HistoryCheck {
  private static final String OPERATION = Rpcs.Watch.STREAM.operation();

  private final RangeReader reader;
  private final KeyRange key;

  /**
   * Creates a check.
   *
   * @param key any key of the store that the user may read
   */
  HistoryCheck(Calls calls, KeyRange key) {
    this.reader = WatchManager.reader(calls);
    this.key = key;
  }

  /** Returns the revision of the last compaction if it is {@code next} or later, and else 0. */
  CompletableFuture<Long> compactionFrom(long next) {
    long before = Math.max(1, next - 1);
    return Operations.thenCall(
        OPERATION,
        isCompacted(before),
        isCompacted ->
            isCompacted ? searchAfter(before, 1) : CompletableFuture.completedFuture(0L));
  }

  /** etcd does not name the revision when it refuses a read. So this takes ever longer steps. */
  private CompletableFuture<Long> searchAfter(long compacted, long step) {
    long further = compacted + step;
    return Operations.thenCall(
        OPERATION,
        isCompacted(further),
        isCompacted -> isCompacted ? searchAfter(further, 2 * step) : bisect(compacted, further));
  }

  private CompletableFuture<Long> bisect(long compacted, long kept) {
    if (kept - compacted == 1) {
      return CompletableFuture.completedFuture(kept);
    }
    long middle = compacted + (kept - compacted) / 2;
    return Operations.thenCall(
        OPERATION,
        isCompacted(middle),
        isCompacted -> isCompacted ? bisect(middle, kept) : bisect(compacted, middle));
  }

  /** Returns whether the store can no longer be read at this revision. */
  CompletableFuture<Boolean> isCompacted(long revision) {
    return Operations.chain(
        OPERATION,
        reader.count(key, Revision.of(revision)),
        (count, failure) -> {
          Code code = failure instanceof EtcdException known ? known.code() : null;
          return failure == null || code == Code.COMPACTED || code == Code.FUTURE_REVISION
              ? CompletableFuture.completedFuture(code == Code.COMPACTED)
              : CompletableFuture.failedFuture(failure);
        });
  }
}
