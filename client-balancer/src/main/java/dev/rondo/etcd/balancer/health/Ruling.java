package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.MARK_STALE;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.util.Set;

/**
 * What the {@link Judge} has found for one member at one tick. The next tick starts from it.
 *
 * @param doubtedFor the time since a write or a login has put its quorum in doubt; -1 if none has
 */
record Ruling(
    Liveness liveness, Lag lag, long doubtedFor, Set<WantedAction> actions, Limits limits) {

  /** Returns the ruling on a member of which nothing is known. */
  static Ruling first(LivenessSettings settings) {
    return new Ruling(
        new Liveness.Quiet(0), new Lag.Current(), -1, Set.of(), new Limits(settings, 0, 0, 0, 0));
  }

  /** Returns the verdict, given what the member itself says. */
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
