package dev.rondo.etcd.lease;

import java.time.Duration;

/**
 * Decides when to send the renewals of one lease, based on how quickly the server answers them. All
 * times are in nanoseconds.
 *
 * <p>etcd answers a renewal immediately. {@code etcd grpc-proxy} answers only when it next renews
 * the lease itself, which can take a third of the TTL plus 0.5 s. A renewal that just misses the
 * proxy's own renewal has to wait for the following one. So if a server answers late, the client
 * sends the next renewal early.
 */
final class RenewalPace {
  /**
   * The minimum time that the schedule aims to leave for a response before the lease becomes {@code
   * AT_RISK}.
   */
  private static final long TIME_TO_ANSWER = Duration.ofMillis(750).toNanos();

  /**
   * The longest TTL for which unanswered renewals are repeated. Behind a proxy, a lease with a TTL
   * this short would become {@code AT_RISK} if each renewal were sent only once.
   */
  private static final long SHORT_TTL = Duration.ofSeconds(3).toNanos();

  private enum Answers {
    NONE,
    /** Only the latest response was prompt, which may have been luck. */
    ONE_PROMPT,
    PROMPT,
    LATE
  }

  private Answers answers = Answers.NONE;
  private String server = "";

  /** Records that the server {@code by} answered a renewal after {@code latency}. */
  void answered(String by, long latency, long ttl) {
    if (!by.equals(server)) {
      server = by;
      answers = Answers.NONE;
    }
    // If a renewal is sent TTL/4 after the last answer, a proxy takes at least another TTL/12 to
    // answer it. A latency below half of that counts as prompt.
    boolean isPrompt = latency < ttl / 24;
    if (!isPrompt) {
      answers = Answers.LATE;
    } else if (answers == Answers.NONE || answers == Answers.LATE) {
      answers = Answers.ONE_PROMPT;
    } else {
      answers = Answers.PROMPT;
    }
  }

  /** Returns whether the next renewal should be sent early, because the server may answer late. */
  boolean shouldRenewEarly() {
    return answers == Answers.ONE_PROMPT || answers == Answers.LATE;
  }

  /**
   * Returns the delay from the last response to the next renewal, for use if {@link
   * #shouldRenewEarly} is true. The delay is a quarter of the TTL, but ends no later than the
   * moment at which the lease becomes {@code AT_RISK}.
   */
  static long afterAnswer(long ttl, long latency) {
    return Math.min(ttl / 4, Math.max(0, ttl / 3 * 2 - latency));
  }

  /**
   * Returns whether an unanswered renewal should be repeated until it is answered. This helps
   * behind a proxy, whose answer also confirms the latest repetition, so that the TTL counts from a
   * later time. Only short leases are repeated, because a late answer may also come from a server
   * that is busy.
   */
  boolean isRepeated(long ttl) {
    return answers != Answers.PROMPT && ttl <= SHORT_TTL;
  }

  /**
   * Returns the interval between repetitions of a renewal, for use if {@link #isRepeated} is true.
   */
  static long repeatInterval(long ttl) {
    return ttl / 12;
  }

  /**
   * Returns the delay from sending one renewal to sending the next, for use if {@link
   * #shouldRenewEarly} is false. The delay is about 10% less than a third of the TTL, or than
   * {@link #latest} if that is shorter, which leaves room for jitter. It is never less than a
   * quarter of the TTL.
   */
  static long afterRenewal(long ttl) {
    return Math.max(ttl / 4, Math.min(ttl / 10 * 3, latest(ttl) / 11 * 10));
  }

  /**
   * Returns the longest delay between two renewals that still leaves {@link #TIME_TO_ANSWER} for
   * the response before the lease becomes {@code AT_RISK}.
   */
  static long latest(long ttl) {
    return ttl / 3 * 2 - TIME_TO_ANSWER;
  }
}
