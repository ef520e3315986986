package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the watches of one stream move to another member, after the balancer has advised or
 * planned a move. Accessed only by tasks of the {@link WatchManager}.
 */
final class WatchMoves {
  /**
   * The interval between the progress requests before a planned move. etcd sends past events to
   * lagging watches every 100 ms.
   */
  private static final Duration MOVE_INTERVAL = Duration.ofMillis(200);

  private final WatchManager manager;
  private final Collection<Created> created; // a live view of the stream's watches
  private final ProgressRequests progress;
  private @Nullable Runnable plannedMove; // runs once progress has reached all watches
  private @Nullable Timer nextRequest; // null unless a move is planned

  WatchMoves(WatchManager manager, Collection<Created> created, ProgressRequests progress) {
    this.manager = manager;
    this.created = created;
    this.progress = progress;
  }

  /**
   * Called when the balancer advises a move to a better member. Runs {@code move}, either
   * immediately or in a later task, except in three cases:
   *
   * <ul>
   *   <li>A watch is catching up on many past revisions. That work slows its member down, and would
   *       slow down the next member too.
   *   <li>The next revision of a quiet watch has been compacted. After a move, that watch would end
   *       or read its whole range again, which is worse than waiting for a stalled member. This
   *       case is to be expected, because operators defragment members right after a compaction.
   *   <li>The read that checks for a compaction fails, for example because the password has
   *       changed. The new member would reject the watches as well.
   * </ul>
   *
   * @param isStale whether the stream is stale: for several seconds, its member has not confirmed
   *     that it is up to date. A move is then worthwhile even if watches have to read their ranges
   *     again.
   */
  void advised(boolean isStale, Runnable move) {
    List<ResumableWatch> watches = created.stream().map(Created::watch).toList();
    if (watches.isEmpty()) {
      move.run();
      return;
    }
    if (watches.stream().anyMatch(watch -> watch.freshness().isCatchingUp(manager.now()))) {
      return;
    }
    Optional<ResumableWatch> oldest =
        watches.stream()
            .filter(watch -> !(isStale && watch.options().resyncsWhenCompacted()))
            .min(Comparator.comparingLong(ResumableWatch::next));
    ResumableWatch checked = oldest.orElse(watches.get(0));
    var unused =
        new HistoryCheck(manager.calls(), checked.range().firstKey())
            .isCompacted(Math.max(1, checked.next() - 1))
            .thenAcceptAsync(
                isCompacted -> {
                  if (!isCompacted || oldest.isEmpty()) {
                    move.run();
                  }
                },
                manager.tasks());
  }

  /**
   * Called when the balancer plans a move, for example because the member is about to shut down.
   * Requests progress first, and runs {@code move} once all watches have received it. The next
   * revisions of quiet watches may have been compacted, and only the current member can advance
   * them.
   */
  void planned(Runnable move) {
    plannedMove = move;
    askBeforeMove();
  }

  private void askBeforeMove() {
    progress.request();
    nextRequest = manager.tasks().after(MOVE_INTERVAL, this::releaseCurrentAndAskAgain);
  }

  /**
   * Moves the watches that already have all known changes to another stream, and then requests
   * progress again for the remaining watches. The first step is necessary because etcd ignores
   * progress requests while any watch on the stream has a start revision that etcd has not reached.
   */
  private void releaseCurrentAndAskAgain() {
    List<ResumableWatch> current = watchesPast(manager.calls().history().latest().revision());
    if (current.size() < created.size()) {
      current.forEach(ResumableWatch::leaveStream);
    }
    askBeforeMove();
  }

  void progressReceived(Revision revision) {
    if (plannedMove != null && watchesPast(revision.value()).size() == created.size()) {
      plannedMove.run();
    }
  }

  private List<ResumableWatch> watchesPast(long revision) {
    return created.stream().map(Created::watch).filter(watch -> watch.next() > revision).toList();
  }

  void stop() {
    Timer.stop(nextRequest);
  }
}
