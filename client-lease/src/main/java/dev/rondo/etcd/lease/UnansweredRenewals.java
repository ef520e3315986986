package dev.rondo.etcd.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered renewals of one lease on one stream: usually a single renewal, and sometimes its
 * repetitions. This class also measures how their responses are spaced, for {@link
 * RepetitionPause}. All times are in nanoseconds.
 */
final class UnansweredRenewals {
  /** Responses that are closer together than this belong to one burst. */
  private static final long BURST_GAP = Duration.ofMillis(10).toNanos();

  /**
   * A response counts as delayed if the gap since the previous response exceeds the gap between
   * their requests by this factor. With a constant network latency, the two gaps are equal.
   */
  private static final double DELAYED_RATIO = 1.25;

  /** A single delayed response may come from a stall or from a retransmitted packet. */
  private static final int DELAYED_IN_A_ROW = 2;

  private record Response(long sentAt, long receivedAt) {}

  private final Deque<Long> sendTimes = new ArrayDeque<>(); // the oldest first
  private @Nullable Response previous;
  private boolean isInBurst;
  private int delayedResponses; // consecutive ones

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

  /** Removes the oldest renewal, whose response has just arrived, and returns when it was sent. */
  long answered(long now) {
    long sentAt = sendTimes.remove();
    if (previous != null) {
      long responseGap = now - previous.receivedAt();
      long requestGap = sentAt - previous.sentAt();
      isInBurst = responseGap < BURST_GAP;
      delayedResponses = responseGap > requestGap * DELAYED_RATIO ? delayedResponses + 1 : 0;
    }
    previous = new Response(sentAt, now);
    return sentAt;
  }

  /** Returns whether the last two responses arrived together. */
  boolean isInBurst() {
    return isInBurst;
  }

  /** Returns whether the server answers the repetitions more slowly than the client sends them. */
  boolean isFallingBehind() {
    return delayedResponses >= DELAYED_IN_A_ROW;
  }
}
