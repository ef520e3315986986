package dev.rondo.etcd.kv.watch.stream;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the watches of a stream follow the balancer's advice to move. They stay for now
 * in three cases:
 *
 * <ul>
 *   <li>One of them is catching up. That is work for its member, and would stall the next one too.
 *   <li>A quiet one is at a revision that was compacted. It would end, or read its whole range
 *       again. A stall is not worth that, and operators defragment right after they compact.
 *   <li>A read is refused, for example because the password has changed. So would the watches be.
 * </ul>
 */
final class MoveCheck {
  private MoveCheck() {}

  /**
   * Runs {@code move} now or in a later task, unless the watches should stay.
   *
   * @param isStale whether the member is so late that it is worth reading a range again
   */
  static void thenMove(
      WatchManager manager, List<ResumableWatch> watches, boolean isStale, Runnable move) {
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
        new HistoryCheck(manager.calls(), checked.firstKey())
            .isCompacted(Math.max(1, checked.next() - 1))
            .thenAcceptAsync(
                isCompacted -> {
                  if (!isCompacted || oldest.isEmpty()) {
                    move.run();
                  }
                },
                manager.tasks());
  }
}
