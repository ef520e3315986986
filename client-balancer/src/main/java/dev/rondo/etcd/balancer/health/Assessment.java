package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.MemberEvidence.Life;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The working state for one member during one tick of the {@link Judge}. The rules read the
 * member's evidence from this object and write their findings to it. At the end of the tick it is
 * turned into an immutable {@link Ruling}.
 */
final class Assessment {
  final long now;
  final ConnectionState connection;
  final Life life;
  final Quorum quorum;
  final Ruling former;
  final Limits limits;
  final List<Assessment> others = new ArrayList<>();

  private final Set<WantedAction> actions = EnumSet.noneOf(WantedAction.class);
  Liveness liveness;
  Lag lag;
  long suspectedFor = -1;
  OptionalLong backoffUntil;
  OptionalLong heartbeatAt = OptionalLong.empty();

  Assessment(long now, MemberEvidence evidence, Limits limits) {
    this.now = now;
    this.connection = evidence.connection();
    this.life = evidence.life();
    this.quorum = evidence.quorum();
    this.former = evidence.former();
    this.limits = limits;
    this.liveness = former.liveness();
    this.lag = former.lag();
    this.backoffUntil = former.backoffUntil();
  }

  /**
   * Returns the limits for the member's own round-trip time. They suit rules about the network.
   * {@link #limits} also grow while all members are busy or silent.
   */
  Limits networkLimits() {
    return limits.with(life.roundTrip(), limits.quorumTime());
  }

  boolean isAnyOther(Predicate<Assessment> condition) {
    for (Assessment other : others) {
      if (condition.test(other)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether this member or any other member meets the condition. */
  boolean isAny(Predicate<Assessment> condition) {
    return condition.test(this) || isAnyOther(condition);
  }

  void want(WantedAction action) {
    actions.add(action);
  }

  boolean wants(WantedAction action) {
    return actions.contains(action);
  }

  void wantIf(WantedAction action, boolean condition) {
    if (condition) {
      want(action);
    }
  }

  MemberVerdict verdict() {
    return Judge.verdict(ruling(), quorum.isLeaderless());
  }

  Ruling ruling() {
    return new Ruling(
        liveness,
        lag,
        suspectedFor,
        backoffUntil,
        heartbeatAt,
        Collections.unmodifiableSet(actions),
        limits);
  }
}
