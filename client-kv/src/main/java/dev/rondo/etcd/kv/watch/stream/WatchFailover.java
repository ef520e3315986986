package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the watches of one stream move to another member, after the balancer has advised,
 * urged or planned a move. Accessed only by tasks of the {@link WatchManager}.
 *
 * <p>A quiet watch is <em>stranded</em> if etcd has compacted its next revision. It still works on
 * its current stream, but would end as compacted on any other. This is common, because operators
 * defragment the members, which stalls them, right after a compaction. So before watches leave a
 * faulty member, this class reads at their revisions to find the stranded ones. Those stay, and the
 * others leave without them. When the member responds again, a progress response advances the
 * stranded watches beyond the compaction.
 */
final class WatchFailover {
  /**
   * The interval between the progress requests before a planned move. etcd sends past events to
   * lagging watches every 100 ms.
   */
  private static final Duration MOVE_INTERVAL = Duration.ofMillis(200);

  /** How strongly the balancer wants the watches to leave a faulty member. */
  private enum Urgency {
    /** The member has stalled briefly. Waiting is better than reading a whole range again. */
    BRIEF_STALL,

    /** The member is stale, so watches that can read their ranges again should do that. */
    STALE,

    /** Only stranded watches may stay. */
    URGED
  }

  /** The balancer's wish for a move. Running {@code move} ends the stream. */
  private record Request(Urgency urgency, Runnable move) {}

  private final WatchManager manager;
  private final Collection<Created> created; // a live view of the stream's watches
  private final ProgressRequests progress;
  private final MemberFixes fixes;
  private final Runnable retireStream;

  private @Nullable Request pending; // the request for which the history is being checked
  private long strandedUpTo; // no watch can resume at this revision or an earlier one
  private @Nullable Runnable plannedMove; // runs once progress has reached all watches
  private @Nullable Timer nextRequest; // null unless a move is planned

  /**
   * Creates an instance for one stream.
   *
   * @param retireStream keeps further watches away from the stream
   */
  WatchFailover(
      WatchManager manager,
      Collection<Created> created,
      ProgressRequests progress,
      MemberFixes fixes,
      Runnable retireStream) {
    this.manager = manager;
    this.created = created;
    this.progress = progress;
    this.fixes = fixes;
    this.retireStream = retireStream;
  }

  /**
   * Called when the balancer advises a move to a better member. Moves all watches that are not
   * stranded, except in two cases:
   *
   * <ul>
   *   <li>A watch is catching up on many past revisions. That work slows its member down, and would
   *       slow down the next member too.
   *   <li>The read that checks for a compaction fails, for example because the password has
   *       changed. The new member would reject the watches as well.
   * </ul>
   *
   * @param isStale whether the stream is stale: for several seconds, its member has not confirmed
   *     that it is up to date. A move is then worthwhile even if watches have to read their ranges
   *     again.
   */
  void advised(boolean isStale, Runnable move) {
    if (watches().stream().noneMatch(watch -> watch.freshness().isCatchingUp(manager.now()))) {
      begin(new Request(isStale ? Urgency.STALE : Urgency.BRIEF_STALL, move));
    }
  }

  /** Called when the balancer urges a move. Moves all watches that are not stranded. */
  void urged(Runnable move) {
    retireStream.run();
    Request request = new Request(Urgency.URGED, move);
    if (watches().stream().allMatch(watch -> mayResync(watch, request))) {
      move.run();
    } else {
      begin(request);
    }
  }

  private void begin(Request request) {
    if (pending != null && pending.urgency().compareTo(request.urgency()) >= 0) {
      return;
    }
    pending = request;
    List<ResumableWatch> unchecked =
        watches().stream()
            .filter(watch -> watch.next() > strandedUpTo)
            .sorted(Comparator.comparingLong(ResumableWatch::next))
            .toList();
    findStranded(request, unchecked, /* index= */ 0); // usually even the oldest watch can resume
  }

  /**
   * Finds the stranded watches by bisection, and then completes the request. An urged move does not
   * wait for a quorum, because a member can serve watches without one.
   *
   * @param unchecked the watches that may be stranded, sorted by their next revision
   * @param index the position of the watch to check first
   */
  private void findStranded(Request request, List<ResumableWatch> unchecked, int index) {
    if (unchecked.isEmpty()) {
      complete(request);
      return;
    }
    ResumableWatch watch = unchecked.get(index);
    long next = watch.next();
    var check = new HistoryCheck(manager.calls(), watch.range().firstKey());
    manager.whenDone(
        (request.urgency() == Urgency.URGED ? check.withoutQuorum() : check)
            .preventsResume(next, fixes.assumed().isHistoryComplete()),
        (isStranded, failure) -> {
          if (!request.equals(pending)) {
            return; // the stream has ended, or a more urgent request has taken over
          }
          if (failure != null) {
            checkFailed(request, failure);
            return;
          }
          strandedUpTo = isStranded ? Math.max(strandedUpTo, next) : strandedUpTo;
          List<ResumableWatch> rest =
              isStranded
                  ? unchecked.stream().skip(index + 1L).filter(each -> each.next() > next).toList()
                  : unchecked.subList(0, index);
          findStranded(request, rest, rest.size() / 2);
        });
  }

  /**
   * Handles a failed check. If no member could be reached, the watches stay until the next request.
   * Any other failure says nothing about a compaction, and does not hold up an urged move.
   */
  private void checkFailed(Request request, Throwable failure) {
    boolean isTemporary =
        failure instanceof EtcdException known
            && known.code().category() == Code.Category.RETRY_LATER;
    pending = null;
    if (!isTemporary && request.urgency() == Urgency.URGED) {
      complete(request);
    }
  }

  /** Moves the whole stream, or, if it has stranded watches, only the other watches. */
  private void complete(Request request) {
    pending = null;
    List<ResumableWatch> leaving =
        watches().stream()
            .filter(watch -> watch.next() > strandedUpTo || mayResync(watch, request))
            .toList();
    if (leaving.size() == created.size()) {
      request.move().run();
      return;
    }
    retireStream.run();
    leaving.forEach(ResumableWatch::leaveStream);
    if (fixes.isProgressOrdered()) {
      progress.request();
    }
  }

  private static boolean mayResync(ResumableWatch watch, Request request) {
    return request.urgency() != Urgency.BRIEF_STALL && watch.options().resyncsWhenCompacted();
  }

  private List<ResumableWatch> watches() {
    return created.stream().map(Created::watch).toList();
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
    return watches().stream().filter(watch -> watch.next() > revision).toList();
  }

  void stop() {
    pending = null;
    Timer.stop(nextRequest);
  }
}
