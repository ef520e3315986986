package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a watch was last known to have received all changes. Its stream knows that, unless the
 * member is still sending it the past. Tasks of the {@link WatchManager} write, and any thread
 * reads.
 */
final class WatchFreshness {
  /**
   * etcd may never say that a watch has caught up, if the latest changes were to other keys. So
   * silence counts as that: half a second, and more for each revision that the member has to go
   * through.
   */
  private static final Duration MIN_SILENCE = Duration.ofMillis(500);

  private static final Duration SILENCE_PER_REVISION = Duration.ofMillis(5);
  private static final long FEW_REVISIONS = 100;
  private static final long MAX_REVISIONS = 12_000;

  /**
   * The stream that serves the watch.
   *
   * @param createdAt the revision of the member when it created the watch
   * @param validFrom earlier confirmations of the member do not count
   * @param isPastLong whether sending the past may be much work for the member
   * @param isProgressOrdered whether the member reports progress only after the events before it
   */
  private record Source(
      RpcStream<?> stream,
      long createdAt,
      long validFrom,
      boolean isPastLong,
      boolean isProgressOrdered) {}

  private volatile long known; // from earlier streams, or the start of the watch
  private volatile @Nullable Source source;
  private volatile long next; // the buffer has got all earlier revisions
  private volatile boolean isHeldBack;

  WatchFreshness(long now) {
    this.known = now;
  }

  /** Returns the time in nanoseconds. */
  long currentAt() {
    Source from = source;
    long before = known;
    if (from == null || isHeldBack || awaitsProgress()) {
      return before;
    }
    long confirmed = from.stream().currentAt(next).orElse(before);
    return confirmed - from.validFrom() >= 0 && confirmed - before > 0 ? confirmed : before;
  }

  /** Called when a member at this revision has created the watch, which needs {@code next}. */
  void created(RpcStream<?> stream, long revision, long next, boolean isProgressOrdered, long now) {
    long missing = Math.min(revision - next + 1, MAX_REVISIONS);
    long validFrom =
        missing <= 0
            ? known
            : now + MIN_SILENCE.plus(SILENCE_PER_REVISION.multipliedBy(missing)).toNanos();
    this.next = next;
    source = new Source(stream, revision, validFrom, missing > FEW_REVISIONS, isProgressOrdered);
  }

  /** Returns whether the member may still be sending the watch a long past. */
  boolean isCatchingUp(long now) {
    Source at = source;
    return at != null && at.isPastLong() && now - at.validFrom() < 0;
  }

  /** Returns whether the watch catches up on a stream whose silence may mean that it hangs. */
  boolean awaitsProgress() {
    Source at = source;
    return at != null
        && at.isProgressOrdered()
        && isFromThePast(next)
        && at.stream().needsProgress();
  }

  /** Returns whether the member had this revision before it created the watch. */
  boolean isFromThePast(long revision) {
    Source at = source;
    return at != null && revision <= at.createdAt();
  }

  /** Called before the watch gets a message with events. */
  void arrived(WatchResponse response) {
    long first = response.getEvents(0).getKv().getModRevision();
    // The past is old without being late. Only the header may show when it was sent.
    long sentAt = isFromThePast(first) ? response.getHeader().getRevision() : first;
    Source at = source;
    if (at != null) {
      at.stream().eventsReceived(isFromThePast(sentAt) ? 0 : sentAt);
    }
  }

  /** Called when the watch has received all changes before {@code revision}. */
  void advancedTo(long revision, long now) {
    Source at = source;
    if (at != null && isFromThePast(next)) {
      created(at.stream(), at.createdAt(), revision, at.isProgressOrdered(), now);
    }
    next = revision;
  }

  /** Sets whether the stream keeps the messages of the watch until a check has ended. */
  void setHeldBack(boolean given) {
    isHeldBack = given;
  }

  /** Called when the watch has left its stream. */
  void detached() {
    known = currentAt();
    source = null;
    isHeldBack = false;
  }
}
