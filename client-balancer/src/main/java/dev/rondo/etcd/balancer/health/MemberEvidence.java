package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.limits.Limits;

/**
 * All that is known about one member at one tick. A name that ends in "At" is a reading of the
 * scheduler's clock. Other times are counted in ticks, so they leave out those in which this
 * process did not run.
 */
record MemberEvidence(ConnectionState connection, Life life, Quorum quorum, Ruling former) {

  /** The latest health check. An answer is reported for one tick. */
  enum HealthReply {
    NOT_ASKED,
    AWAITED,
    SERVING,
    /** The member sends clients away, as it may while it defragments. */
    NOT_SERVING
  }

  /** What the member owes, although no call waits for it. */
  enum Owed {
    NOTHING,
    RESPONSE,
    PROBE_RESPONSE
  }

  /**
   * Whether the member responds at all.
   *
   * @param isHeard whether data has arrived since the last tick
   * @param hasNewLeader whether another term has got a leader since the last tick
   * @param allowance the time within which all uploads so far should arrive
   * @param roundTrip the shortest so far
   * @param responseTime of the latest probe, or of a quicker response since
   * @param probedAt when a probe was last answered
   * @param busyAt the same for one that was not prompt
   */
  record Life(
      boolean isHeard,
      long heardAt,
      Owed owed,
      HealthReply healthReply,
      boolean hasNewLeader,
      long allowance,
      long roundTrip,
      long responseTime,
      long probedAt,
      long busyAt) {

    /** Returns the response time, unless it is too old, or a probe has waited longer by now. */
    long presentTime(long now, Ruling latest) {
      long answeredIn = now - probedAt < Limits.MAX_EVIDENCE_AGE ? responseTime : 0;
      return Math.max(answeredIn, latest.liveness().waited() - TICK);
    }

    /** Returns whether a probe was answered after this time, and the member has no queue. */
    boolean isPromptSince(long time) {
      return probedAt - time >= 0 && responseTime < Limits.BUSY_RESPONSE_TIME;
    }
  }

  /**
   * Whether the member has a quorum, and is current.
   *
   * @param currentAt the member has all that was committed before this time
   * @param awaitedAt the start of the oldest probe that no later confirmation has made up for
   * @param awaitedFor the time since then; -1 if no probe is awaited
   * @param took how long a confirmation takes at present
   * @param sinceConfirmed the time since a call or a probe has shown a quorum
   * @param sinceSettled the same, but a refusal counts too
   * @param isLeaderless whether it has lately said that it sees no leader, and not shown one since
   * @param mayRenewWhenDeposed whether its version may confirm renewals without a quorum
   */
  record Quorum(
      long currentAt,
      long awaitedAt,
      long awaitedFor,
      long took,
      long sinceConfirmed,
      long sinceSettled,
      boolean isLeaderless,
      boolean mayRenewWhenDeposed,
      LatestProbe probe) {

    boolean isCurrentAt(long time) {
      return currentAt - time >= 0;
    }

    boolean isAwaited() {
      return awaitedFor >= 0;
    }
  }

  /**
   * The latest quorum probe. While it is in flight, the end and the refusal are those of the one
   * before.
   */
  record LatestProbe(long startedAt, boolean isInFlight, long endedAt, boolean wasRefused) {}
}
