package dev.rondo.etcd.lease.pace;

import java.time.Duration;

/**
 * Decides when the renewals of a lease are sent, by how fast the server answers.
 *
 * <p>Etcd answers at once. Its gRPC proxy answers when its own client renews the lease the next
 * time, which may take a third of the time to live and half a second more. A renewal that arrives a
 * moment later waits for the time after that. So a server that answers late gets the next renewal
 * early.
 */
public final class RenewalPace {
  /** How long a response may take at least before the lease is at risk. */
  private static final long TIME_TO_ANSWER = Duration.ofMillis(750).toNanos();

  /** Leases up to this time to live are at risk through a proxy that answers each renewal once. */
  private static final long SHORT_TTL = Duration.ofSeconds(3).toNanos();

  private enum Answers {
    NONE,
    /** One came at once, which may be chance. */
    ONE_PROMPT,
    PROMPT,
    LATE
  }

  private Answers answers = Answers.NONE;
  private String server = "";

  /** A renewal was answered after {@code latency}. */
  public void answered(String by, long latency, long ttl) {
    if (!by.equals(server)) {
      server = by;
      answers = Answers.NONE;
    }
    // After a quarter, a proxy takes another twelfth at least.
    boolean isPrompt = latency < ttl / 24;
    if (!isPrompt) {
      answers = Answers.LATE;
    } else if (answers == Answers.NONE || answers == Answers.LATE) {
      answers = Answers.ONE_PROMPT;
    } else {
      answers = Answers.PROMPT;
    }
  }

  /** Returns whether the server may answer late, so that the next renewal is sent early. */
  public boolean isHurried() {
    return answers == Answers.ONE_PROMPT || answers == Answers.LATE;
  }

  /**
   * Returns how long after the last answer the next renewal is due, if {@link #isHurried}: at the
   * latest when the lease is at risk.
   */
  public static long afterAnswer(long ttl, long latency) {
    return Math.min(ttl / 4, Math.max(0, ttl / 3 * 2 - latency));
  }

  /**
   * Returns whether to send a renewal again until it is answered: a proxy's answer is for the last
   * one, too. Not done for longer leases, for a busy server answers late as well.
   */
  public boolean isRepeated(long ttl) {
    return answers != Answers.PROMPT && ttl <= SHORT_TTL;
  }

  /** Returns the time between a renewal and its repetition, if {@link #isRepeated}. */
  public static long untilRepeated(long ttl) {
    return ttl / 12;
  }

  /**
   * Returns how long after the last renewal the next one is due otherwise. That is a tenth before a
   * third of the time to live, or before the {@link #latest} time, so that there is room to spread
   * renewals.
   */
  public static long afterRenewal(long ttl) {
    return Math.max(ttl / 4, Math.min(ttl / 10 * 3, latest(ttl) / 11 * 10));
  }

  /** Returns how long after the last renewal the next one still has its time for a response. */
  public static long latest(long ttl) {
    return ttl / 3 * 2 - TIME_TO_ANSWER;
  }
}
