package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

/**
 * Everything that the {@link Judge} knows about one member at one tick.
 *
 * <p>All times are in nanoseconds. A name that ends in "At" is a timestamp from the scheduler's
 * clock. Waiting times are measured by counting ticks, so they exclude periods in which this
 * process did not run.
 *
 * @param former the member's ruling from the previous tick
 */
record MemberEvidence(ConnectionState connection, Life life, Quorum quorum, Ruling former) {

  /** The state of the latest gRPC health check. An answer is reported for one tick only. */
  enum HealthReply {
    NOT_ASKED,
    AWAITED,
    SERVING,
    /** The member asks clients to go elsewhere, which it may do while it is defragmenting. */
    NOT_SERVING
  }

  /**
   * A response that the client expects from the member although no call is waiting for it, such as
   * the response to a message on a stream or to a probe of an idle connection.
   */
  enum Owed {
    NOTHING,
    RESPONSE,
    PROBE_RESPONSE
  }

  /**
   * The evidence about whether the member responds at all.
   *
   * @param isHeard whether data has arrived since the previous tick
   * @param hasNewLeader whether the client has learned of a leader in a new Raft term since the
   *     previous tick
   * @param allowance the time within which all pending uploads should reach the member
   * @param roundTrip the member's shortest response time so far
   * @param responseTime the duration of the latest status probe, or of a faster request since
   * @param probedAt when the member last answered a status probe
   * @param busyAt when the member last answered a status probe so slowly that it counted as busy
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
    /**
     * Estimates the member's current response time. This is the longer of two times: the latest
     * measurement, and how long the current status probe has been unanswered. The measurement is
     * ignored if the member has answered no status probe for {@link Limits#MAX_EVIDENCE_AGE}. The
     * result is then 0, unless a probe is waiting.
     */
    long presentTime(long now, Ruling latest) {
      long answeredIn = now - probedAt < Limits.MAX_EVIDENCE_AGE ? responseTime : 0;
      return Math.max(answeredIn, latest.liveness().waited() - TICK);
    }

    /**
     * Returns whether the member has answered a status probe since {@code time}, and responds so
     * quickly that it cannot have a queue of requests.
     */
    boolean isPromptSince(long time) {
      return probedAt - time >= 0 && responseTime < Limits.BUSY_RESPONSE_TIME;
    }
  }

  /**
   * The evidence about whether the member has a quorum and is up to date.
   *
   * @param currentAt the member is known to have applied everything that was committed before this
   *     time
   * @param awaitedAt the start of the oldest quorum probe that is still awaited. A probe is awaited
   *     until it, or a request that started later, confirms that the member is up to date
   * @param awaitedFor the time since {@code awaitedAt}, or -1 if no probe is awaited
   * @param took how long the member currently takes to answer a quorum probe
   * @param sinceConfirmed the time since a call or a probe last confirmed a quorum
   * @param sinceSettled the time since a quorum was last confirmed or a quorum probe was last
   *     rejected
   * @param isLeaderless whether the member has recently reported that it has no leader, and has not
   *     shown a leader since
   * @param mayRenewWhenDeposed whether the member's etcd version may confirm lease renewals without
   *     a quorum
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
   * The latest quorum probe. While that probe is in flight, {@code endedAt} and {@code wasRefused}
   * describe the previous probe.
   */
  record LatestProbe(long startedAt, boolean isInFlight, long endedAt, boolean wasRefused) {}
}
