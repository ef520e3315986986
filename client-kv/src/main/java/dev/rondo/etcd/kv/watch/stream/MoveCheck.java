package dev.rondo.etcd.kv.watch.stream;

import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Finds out whether the watches of a stream can resume elsewhere. A quiet watch may be at a
 * revision that was compacted, which does no harm until it moves. Then it ends, or reads its whole
 * range again. A short stall of its member is not worth that, and a defragmentation after a
 * compaction is one.
 */
final class MoveCheck {
  private MoveCheck() {}

  /** Runs {@code move} in a task, unless a watch could not resume or the read fails. */
  static void thenMove(WatchManager manager, Stream<ResumableWatch> watches, Runnable move) {
    ResumableWatch oldest =
        watches.min(Comparator.comparingLong(ResumableWatch::next)).orElse(null);
    if (oldest == null) {
      move.run();
      return;
    }
    var unused =
        new HistoryCheck(manager.calls(), oldest.firstKey())
            .isCompacted(Math.max(1, oldest.next() - 1))
            .thenAcceptAsync(
                isCompacted -> {
                  if (!isCompacted) {
                    move.run();
                  }
                },
                manager.tasks());
  }
}
