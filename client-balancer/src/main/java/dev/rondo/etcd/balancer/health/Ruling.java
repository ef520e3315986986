package dev.rondo.etcd.balancer.health;

import java.util.OptionalLong;
import java.util.Set;

/**
 * The {@link Judge}'s result for one member at one tick: the member's state, and the actions to
 * take. It is also the starting point for the next tick.
 *
 * @param suspectedFor the time since an overdue write or login raised the suspicion that the member
 *     has lost its quorum, or -1 if there is no such suspicion
 * @param backoffUntil the time until which TCP may still be waiting to retransmit data that was
 *     lost in an outage; empty if the member has never been silent
 * @param heartbeatAt when the member has to confirm that it is up to date, for the sake of its
 *     streams; empty if no stream needs that, or a quorum probe is in flight
 */
record Ruling(
    Liveness liveness,
    Lag lag,
    long suspectedFor,
    OptionalLong backoffUntil,
    OptionalLong heartbeatAt,
    Set<WantedAction> actions,
    Limits limits) {

  /** Returns the initial ruling for a new connection, whose member counts as healthy. */
  static Ruling first(LivenessSettings settings) {
    return new Ruling(
        new Liveness.Quiet(0),
        new Lag.Current(),
        -1,
        OptionalLong.empty(),
        OptionalLong.empty(),
        Set.of(),
        new Limits(settings, 0, 0, 0, 0));
  }
}
