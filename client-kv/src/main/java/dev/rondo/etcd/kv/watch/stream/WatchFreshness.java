package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the latest time at which a watch is known to have received all changes, which is the basis
 * of its staleness. That time normally comes from the watch's stream. But while the member may
 * still be sending past events to the watch, the stream's confirmations are ignored. Written by
 * tasks of the {@link WatchManager}, and read by any thread.
 */
final class WatchFreshness {
  /**
   * The minimum time without events after which a watch that started at a past revision is assumed
   * to have caught up. This assumption is needed because etcd may never say that a watch has caught
   * up if the latest changes were to other keys. {@link #SILENCE_PER_REVISION} is added for each
   * revision that the member still has to scan.
   */
  private static final Duration MIN_SILENCE = Duration.ofMillis(500);

  private static final Duration SILENCE_PER_REVISION = Duration.ofMillis(5);

  /**
   * A watch that is at most this many revisions behind does not count as {@linkplain #isCatchingUp
   * catching up}.
   */
  private static final long FEW_REVISIONS = 100;

  /**
   * Limits the revisions that add to the required time without events, which caps that time at
   * about a minute.
   */
  private static final long MAX_REVISIONS = 12_000;

  /**
   * The stream that currently serves the watch.
   *
   * @param createdAt the member's revision when it created the watch
   * @param validFrom the time from which the stream's confirmations count for this watch
   * @param isFarBehind whether the watch is so far behind that sending the past events may be a lot
   *     of work for the member
   * @param isProgressOrdered whether the member sends a progress response only after all earlier
   *     events
   */
  private record Source(
      RpcStream<?> stream,
      long createdAt,
      long validFrom,
      boolean isFarBehind,
      boolean isProgressOrdered) {}

  private volatile long known; // the result from earlier streams, or when the watch started
  private volatile @Nullable Source source;
  private volatile long next; // all earlier revisions have been added to the buffer
  private volatile boolean isHeldBack;

  WatchFreshness(long now) {
    this.known = now;
  }

  /**
   * Returns the latest time at which the watch is known to have received all changes, in
   * nanoseconds on the connection's clock.
   */
  long currentAt() {
    Source from = source;
    long before = known;
    if (from == null || isHeldBack || awaitsProgress()) {
      return before;
    }
    long confirmed = from.stream().currentAt(next).orElse(before);
    return confirmed - from.validFrom() >= 0 && confirmed - before > 0 ? confirmed : before;
  }

  /**
   * Called when a member that is at {@code revision} has created the watch, whose next revision is
   * {@code next}.
   */
  void created(RpcStream<?> stream, long revision, long next, boolean isProgressOrdered, long now) {
    long missing = Math.min(revision - next + 1, MAX_REVISIONS);
    long validFrom =
        missing <= 0
            ? known
            : now + MIN_SILENCE.plus(SILENCE_PER_REVISION.multipliedBy(missing)).toNanos();
    this.next = next;
    source = new Source(stream, revision, validFrom, missing > FEW_REVISIONS, isProgressOrdered);
  }

  /** Returns whether the member may still be working through many past revisions for this watch. */
  boolean isCatchingUp(long now) {
    Source at = source;
    return at != null && at.isFarBehind() && now - at.validFrom() < 0;
  }

  /**
   * Returns whether only a progress response can show that the watch has caught up. That is the
   * case behind an L7 (gRPC) load balancer, where a stream without events may also be stuck.
   */
  boolean awaitsProgress() {
    Source at = source;
    return at != null
        && at.isProgressOrdered()
        && isFromThePast(next)
        && at.stream().needsProgress();
  }

  /** Returns whether this revision already existed on the member when it created the watch. */
  boolean isFromThePast(long revision) {
    Source at = source;
    return at != null && revision <= at.createdAt();
  }

  /**
   * Reports a message with events to the stream, which estimates how delayed its events are. Called
   * before the watch gets the message.
   */
  void arrived(WatchResponse response) {
    long first = response.getEvents(0).getKv().getModRevision();
    // Replayed events are old, but that does not mean that the message was delayed. For these
    // events, only the header's revision may show when the message was sent.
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

  /**
   * Sets whether {@link CatchUpGate} is holding back the watch's messages until a check has
   * finished.
   */
  void setHeldBack(boolean given) {
    isHeldBack = given;
  }

  /** Called when the watch has delivered its range from a read that started at {@code readAt}. */
  void resynced(long readAt) {
    known = readAt;
  }

  /** Called when the watch has left its stream. */
  void detached() {
    known = currentAt();
    source = null;
    isHeldBack = false;
  }
}
