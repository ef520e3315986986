package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.MARK_STALE;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The {@link Judge}'s result for one member at one tick: the member's state, and the actions to
 * take. It is also the starting point for the next tick.
 *
 * @param doubtedFor the time since an overdue write or login raised the suspicion that the member
 *     has lost its quorum, or -1 if there is no such suspicion
 * @param backoffUntil the time until which TCP may still be waiting to retransmit data that was
 *     lost in an outage; empty if the member has never been silent
 */
record Ruling(
    Liveness liveness,
    Lag lag,
    long doubtedFor,
    OptionalLong backoffUntil,
    Set<WantedAction> actions,
    Limits limits) {

  /** Returns the initial ruling for a new connection, whose member counts as healthy. */
  static Ruling first(LivenessSettings settings) {
    return new Ruling(
        new Liveness.Quiet(0),
        new Lag.Current(),
        -1,
        OptionalLong.empty(),
        Set.of(),
        new Limits(settings, 0, 0, 0, 0));
  }

  /**
   * Returns the most severe verdict that applies. From most to least severe, the verdicts are
   * {@code SILENT}, {@code ISOLATED}, {@code BEHIND}, {@code NO_QUORUM}, {@code STALE} and {@code
   * HEALTHY}.
   *
   * @param isLeaderless whether the member itself reports that it has no leader
   */
  MemberVerdict verdict(boolean isLeaderless) {
    boolean lacksQuorum = isLeaderless || doubtedFor >= limits.probeWait();
    if (liveness.isSuspect(limits)) {
      return MemberVerdict.SILENT;
    } else if (lag instanceof Lag.Behind) {
      return lacksQuorum ? MemberVerdict.ISOLATED : MemberVerdict.BEHIND;
    } else if (lacksQuorum) {
      return MemberVerdict.NO_QUORUM;
    }
    return actions.contains(MARK_STALE) ? MemberVerdict.STALE : MemberVerdict.HEALTHY;
  }
}
