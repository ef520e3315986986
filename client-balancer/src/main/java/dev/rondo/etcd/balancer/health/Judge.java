package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.EVICT_STREAMS;
import static dev.rondo.etcd.balancer.health.WantedAction.MOVE_LOGINS;
import static dev.rondo.etcd.balancer.health.WantedAction.MOVE_STREAMS;
import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the verdicts, and the probes that the next ones need. It is a pure function of the evidence
 * about all members and of its own last result, and each call stands for one {@link Limits#TICK}.
 */
final class Judge {
  /**
   * The evidence at one tick.
   *
   * @param shared the limits before any member is looked at
   * @param hashingTime how long the latest login took, less the time since
   * @param heartbeat the time between two heartbeats, with its jitter
   */
  record Evidence(
      long now, Limits shared, long hashingTime, long heartbeat, List<MemberEvidence> members) {}

  /**
   * The result.
   *
   * @param rulings in the order of the members
   * @param pause for how long no verdict can change, unless there is a new request or report
   */
  record Result(List<Ruling> rulings, LagRules.Round round, long pause) {}

  private Judge() {}

  static Result judge(Evidence evidence, LagRules.Round round) {
    List<Assessment> members = assess(evidence);
    members.forEach(SilenceRules::apply);
    members.forEach(member -> QuorumRules.apply(member, evidence.heartbeat()));
    LagRules.Round next = LagRules.apply(members, round, evidence.now());

    List<Ruling> rulings = new ArrayList<>();
    long pause = TickClock.UNTIL_STARTED;
    for (Assessment member : members) {
      allowMoves(member, next);
      rulings.add(member.ruling());
      pause = Math.min(pause, pause(member, evidence.heartbeat()));
    }
    return new Result(rulings, next, pause);
  }

  /**
   * A delay that all members share says nothing against any of them, and each probe would add to
   * it. So the quickest sets the limits of all.
   */
  private static List<Assessment> assess(Evidence evidence) {
    long quickestResponse = Long.MAX_VALUE;
    long quickestQuorum = Long.MAX_VALUE;
    int compared = 0;
    for (MemberEvidence member : evidence.members()) {
      if (member.connection().isReady() && !member.connection().isBalancer()) {
        quickestResponse =
            Math.min(quickestResponse, member.life().presentTime(evidence.now(), member.former()));
        compared++;
      }
      if (member.connection().isVoter() && !(member.former().lag() instanceof Lag.Behind)) {
        quickestQuorum = Math.min(quickestQuorum, member.quorum().took());
      }
    }

    long shared = compared > 1 ? Math.max(quickestResponse, evidence.hashingTime()) : 0;
    List<Assessment> members = new ArrayList<>();
    for (MemberEvidence member : evidence.members()) {
      long roundTrip = Math.max(member.life().roundTrip(), shared);
      long quorumTime = member.connection().isBalancer() ? member.quorum().took() : quickestQuorum;
      Limits limits = evidence.shared().with(roundTrip, quorumTime);
      var next = new Assessment(evidence.now(), member, limits);
      next.others.addAll(members);
      members.forEach(other -> other.others.add(next));
      members.add(next);
    }
    return members;
  }

  /**
   * A verdict outlasts the stall that has caused it, and this client may have caused the stall.
   * Calls move anyway.
   */
  private static void allowMoves(Assessment member, LagRules.Round round) {
    boolean isStillLate =
        member.liveness.isSuspect(member.limits)
            || (member.lag instanceof Lag.Behind && LagRules.isLate(member));
    if (isStillLate && member.connection.stalledFor() == 0 && member.now - round.settledAt() >= 0) {
      member.want(MOVE_STREAMS);
      member.wantIf(EVICT_STREAMS, member.quorum.awaitedFor() >= MoveLimits.HUNG_STREAM);
    }
    member.wantIf(
        MOVE_LOGINS,
        member.connection.has(Purpose.LOGIN, login -> LoginPatience.isOver(member, login)));
  }

  /**
   * Ticks pause while nothing is awaited, until one tick before the next heartbeat, or the next
   * probe for a login.
   */
  private static long pause(Assessment member, long heartbeat) {
    boolean isInUse = member.isAny(each -> !each.connection.requests().isEmpty());
    if (member.connection.isReady() && (isUndecided(member) || (isInUse && isUnsettled(member)))) {
      return 0;
    }
    long pause =
        isInUse
            ? Math.min(Limits.STALE_AFTER, QuorumRules.untilHeartbeat(member, heartbeat) - TICK)
            : TickClock.UNTIL_STARTED;
    for (WaitingRequest request : member.connection.requests()) {
      boolean isNewLogin =
          request.purpose() == Purpose.LOGIN && request.age() <= Limits.LoginLimits.OVERDUE_TIME;
      pause = Math.min(pause, isNewLogin ? 0 : SilenceRules.untilDue(member, request) - TICK);
    }
    return pause;
  }

  private static boolean isUndecided(Assessment member) {
    return member.liveness instanceof Liveness.Probed
        || member.life.owed() != Owed.NOTHING
        || member.doubtedFor >= 0
        || member.quorum.isLeaderless()
        || member.verdict() == MemberVerdict.STALE;
  }

  /**
   * Streams learn of a confirmation one tick late. Behind a balancer of requests, each of them is
   * checked at each tick.
   */
  private static boolean isUnsettled(Assessment member) {
    return member.quorum.probe().isInFlight()
        || member.quorum.sinceConfirmed() <= TICK
        || member.lag instanceof Lag.Behind
        || member.connection.isBalancer();
  }
}
