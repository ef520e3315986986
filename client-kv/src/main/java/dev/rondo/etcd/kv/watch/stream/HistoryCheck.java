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
 * Uses reads to find out whether a compaction has removed changes that a watch needs. This is
 * necessary because old etcd versions do not always report that to the watch:
 *
 * <ul>
 *   <li>Before 3.4.36 and 3.5.18, a compaction may drop the deletes that were made at exactly the
 *       compacted revision, but etcd still accepts a watch that starts there.
 *   <li>Before 3.4.31 and 3.5.13, if the queue of a watch's stream is full, etcd continues a
 *       compacted watch with later changes instead of cancelling it.
 * </ul>
 */
final class HistoryCheck {
  private static final String OPERATION = Rpcs.Watch.STREAM.operation();

  private final RangeReader reader;
  private final KeyRange key;
  private final boolean needsQuorum;

  /**
   * Creates a check.
   *
   * @param key the key to read, including any namespace prefix. It can be any key that the user has
   *     permission to read
   */
  HistoryCheck(Calls calls, KeyRange key) {
    this(WatchManager.reader(calls), key, /* needsQuorum= */ true);
  }

  private HistoryCheck(RangeReader reader, KeyRange key, boolean needsQuorum) {
    this.reader = reader;
    this.key = key;
    this.needsQuorum = needsQuorum;
  }

  /**
   * Returns a check that also works during an election or on a slow cluster. It can miss a
   * compaction that the answering member has not applied yet.
   */
  HistoryCheck withoutQuorum() {
    return new HistoryCheck(reader, key, /* needsQuorum= */ false);
  }

  /**
   * Returns the revision of the last compaction if that revision is {@code next} or later, and 0
   * otherwise.
   */
  CompletableFuture<Long> compactionFrom(long next) {
    long before = Math.max(1, next - 1);
    return Operations.thenCall(
        OPERATION,
        isCompacted(before),
        isCompacted ->
            isCompacted ? searchAfter(before, 1) : CompletableFuture.completedFuture(0L));
  }

  /**
   * Searches for the revision of the compaction, which etcd does not report when it rejects a read.
   * The search doubles its step until it finds a readable revision, and then bisects.
   */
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

  /**
   * Returns whether a compaction keeps a watch from resuming at {@code next}.
   *
   * @param isHistoryComplete whether etcd keeps the deletes of exactly the compacted revision, so
   *     that a watch can start there
   */
  CompletableFuture<Boolean> preventsResume(long next, boolean isHistoryComplete) {
    // Read the preceding revision first, because etcd may not have reached the next one.
    return Operations.thenCall(
        OPERATION,
        isCompacted(Math.max(1, next - 1)),
        isCompacted ->
            isCompacted && isHistoryComplete
                ? isCompacted(next)
                : CompletableFuture.completedFuture(isCompacted));
  }

  /** Returns whether etcd rejects a read at this revision as compacted. */
  CompletableFuture<Boolean> isCompacted(long revision) {
    Revision at = Revision.of(revision);
    CompletableFuture<?> read = needsQuorum ? reader.count(key, at) : reader.readLocally(key, at);
    return Operations.chain(
        OPERATION,
        read,
        (result, failure) -> {
          Code code = failure instanceof EtcdException known ? known.code() : null;
          return failure == null || code == Code.COMPACTED || code == Code.FUTURE_REVISION
              ? CompletableFuture.completedFuture(code == Code.COMPACTED)
              : CompletableFuture.failedFuture(failure);
        });
  }
}
