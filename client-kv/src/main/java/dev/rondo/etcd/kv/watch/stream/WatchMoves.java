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
 * Decides when the watches of one stream follow the balancer to another member. Accessed only by
 * tasks of the {@link WatchManager}.
 */
final class WatchMoves {
  /** Between the progress requests before a move. etcd sends watches their past every 100 ms. */
  private static final Duration MOVE_INTERVAL = Duration.ofMillis(200);

  private final WatchManager manager;
  private final Collection<Created> created; // a view, which only the stream changes
  private final ProgressRequests progress;
  private @Nullable Runnable plannedMove; // runs once all watches have their progress
  private @Nullable Timer nextRequest; // null unless a move is planned

  WatchMoves(WatchManager manager, Collection<Created> created, ProgressRequests progress) {
    this.manager = manager;
    this.created = created;
    this.progress = progress;
  }

  /**
   * Runs {@code move} now or in a later task. The watches stay for now in three cases:
   *
   * <ul>
   *   <li>One of them is catching up. That is work for its member, and would stall the next one
   *       too.
   *   <li>A quiet one is at a revision that was compacted. It would end, or read its whole range
   *       again. A stall is not worth that, and operators defragment right after they compact.
   *   <li>A read is refused, for example because the password has changed. So would the watches be.
   * </ul>
   *
   * @param isStale whether the member is so late that it is worth reading a range again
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

  /** Quiet watches may be at compacted revisions, and only this member can advance them. */
  void planned(Runnable move) {
    plannedMove = move;
    askBeforeMove();
  }

  private void askBeforeMove() {
    progress.request();
    nextRequest = manager.tasks().after(MOVE_INTERVAL, this::releaseCurrentAndAskAgain);
  }

  /**
   * Moves the watches that have all known changes ahead of those that need progress. etcd ignores
   * progress requests until it has reached the start revision of each watch on the stream.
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
