package dev.rondo.etcd.lease.stream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered renewals of one lease on one stream: usually a single renewal, and sometimes its
 * repetitions. All times are in nanoseconds.
 *
 * <p>The way in which the repetitions are answered reveals whether they help. {@code etcd
 * grpc-proxy} answers all waiting renewals of a lease in one burst, so a repetition costs nothing.
 * etcd answers them one at a time, so each repetition delays all later renewals on the stream.
 */
final class UnansweredRenewals {
  /**
   * Responses that are closer together than this belong to one burst. The gap is just below the
   * interval between repetitions of a lease with etcd's usual minimum TTL of 2 s. A server that
   * answers faster keeps up with the repetitions.
   */
  private static final long BURST_GAP = Duration.ofMillis(150).toNanos();

  private final Deque<Long> sendTimes = new ArrayDeque<>(); // the oldest first
  private @Nullable Long lastResponse;
  private @Nullable Long lastBurst; // when its first response arrived
  private @Nullable Long burstBeforeLast;

  void add(long sentAt) {
    sendTimes.add(sentAt);
  }

  boolean isEmpty() {
    return sendTimes.isEmpty();
  }

  /** Returns when the oldest renewal was sent. */
  long oldest() {
    return sendTimes.element();
  }

  /**
   * Returns whether a response that arrives now shows that the server answers repetitions one at a
   * time. That is so if two earlier bursts have left the oldest renewal unanswered. One burst would
   * prove nothing, because a renewal can cross a proxy's responses on the network.
   */
  boolean areAnsweredOneAtATime(long now) {
    return startsBurst(now) && burstBeforeLast != null && burstBeforeLast - oldest() > 0;
  }

  /** Removes the oldest renewal, whose response has just arrived, and returns when it was sent. */
  long answered(long now) {
    if (startsBurst(now)) {
      burstBeforeLast = lastBurst;
      lastBurst = now;
    }
    lastResponse = now;
    return sendTimes.remove();
  }

  private boolean startsBurst(long now) {
    return lastResponse == null || now - lastResponse >= BURST_GAP;
  }
}
