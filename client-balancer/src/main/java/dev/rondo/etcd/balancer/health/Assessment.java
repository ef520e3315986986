package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.MemberEvidence.Life;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import dev.rondo.etcd.balancer.limits.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One member while the {@link Judge} weighs it. The rules read the evidence here, and leave their
 * findings. It does not outlive the tick.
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
  long doubtedFor = -1;

  Assessment(long now, MemberEvidence evidence, Limits limits) {
    this.now = now;
    this.connection = evidence.connection();
    this.life = evidence.life();
    this.quorum = evidence.quorum();
    this.former = evidence.former();
    this.limits = limits;
    this.liveness = former.liveness();
    this.lag = former.lag();
  }

  boolean isAnyOther(Predicate<Assessment> condition) {
    for (Assessment other : others) {
      if (condition.test(other)) {
        return true;
      }
    }
    return false;
  }

  /** As {@link #isAnyOther}, with this member. */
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
    return ruling().verdict(quorum.isLeaderless());
  }

  Ruling ruling() {
    return new Ruling(liveness, lag, doubtedFor, Collections.unmodifiableSet(actions), limits);
  }
}
