package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static dev.rondo.etcd.balancer.health.WantedAction.EVICT_STREAMS;
import static dev.rondo.etcd.balancer.health.WantedAction.FAIL_OVER_LOGINS;
import static dev.rondo.etcd.balancer.health.WantedAction.FAIL_OVER_STREAMS;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_WATCHES;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the verdict of each connected member, and which actions the client should take next, such
 * as sending a probe, failing streams over or disconnecting. The judge is a pure function of the
 * evidence about all members and of its own previous result. It runs once per {@linkplain
 * Limits#TICK tick} while any response is outstanding, and {@code HealthMonitor} carries out the
 * actions. A client-side pause counts as one tick at most ({@link TickClock}), so it is not held
 * against a member.
 *
 * <p>The guiding idea is to compare the members with each other. A missing response may also be due
 * to an election, an overloaded cluster or the client's own network, so the client fails over
 * quickly only if another member does better.
 *
 * <p>Each tick has the following steps. Their order matters, because later steps see what earlier
 * steps have written to a member's {@link Assessment}.
 *
 * <ol>
 *   <li>Compute each member's thresholds ({@link Limits}) from the measured response times.
 *   <li>{@link SilenceRules} finds members that do not respond at all ({@code SILENT}). These are
 *       the only rules that ask for a disconnect.
 *   <li>{@link QuorumRules} finds members that may have lost their quorum ({@code NO_QUORUM}), and
 *       says when watch heartbeats are due ({@code STALE} if they are unanswered).
 *   <li>{@link LagRules} finds members that respond but are not up to date ({@code BEHIND}, or
 *       {@code ISOLATED} in combination with {@code NO_QUORUM}).
 *   <li>Decide whether streams and logins may fail over, which takes more than a verdict.
 * </ol>
 */
final class Judge {
  /**
   * The input for one tick.
   *
   * @param shared the limits with the measurements that all members share, which are the average
   *     call durations
   * @param hashingTime the duration of the latest login, minus the time since it completed. A slow
   *     login suggests that all members are busy hashing passwords
   * @param heartbeat the interval of the watch heartbeat
   */
  record Evidence(
      long now, Limits shared, long hashingTime, long heartbeat, List<MemberEvidence> members) {}

  /**
   * The output of one tick.
   *
   * @param rulings one ruling for each member, in the order of {@link Evidence#members}
   * @param round the state of the lag comparison, to be passed to the next tick
   * @param pause how long the ticks may be suspended, because no verdict can change in that time
   *     unless there is a new request or new evidence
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
      allowFailovers(member, next);
      rulings.add(member.ruling());
      pause = Math.min(pause, pause(member));
    }
    return new Result(rulings, next, pause);
  }

  /**
   * Returns the most severe verdict that applies to a member. The flags can change between two
   * ticks, and take effect immediately.
   *
   * @param ruling the member's ruling from the latest tick
   * @param isLeaderless whether the member itself reports that it has no leader
   * @param isDamaged whether the member's data may be damaged
   * @param isDefragmenting whether this client is defragmenting the member
   * @param isSlow whether a {@code LatencyComparison} has found the member slow on any read path
   */
  static MemberVerdict verdict(
      Ruling ruling,
      boolean isLeaderless,
      boolean isDamaged,
      boolean isDefragmenting,
      boolean isSlow) {
    boolean lacksQuorum = isLeaderless || ruling.suspectedFor() >= ruling.limits().probeWait();
    if (ruling.liveness().isSuspect(ruling.limits())) {
      return MemberVerdict.SILENT;
    } else if (isDamaged) {
      return MemberVerdict.CORRUPT;
    } else if (ruling.lag() instanceof Lag.Behind) {
      return lacksQuorum ? MemberVerdict.ISOLATED : MemberVerdict.BEHIND;
    } else if (lacksQuorum) {
      return MemberVerdict.NO_QUORUM;
    } else if (ruling.actions().contains(WantedAction.MARK_STALE)) {
      return MemberVerdict.STALE;
    } else if (isDefragmenting) {
      return MemberVerdict.DEFRAGMENTING;
    }
    return isSlow ? MemberVerdict.SLOW : MemberVerdict.HEALTHY;
  }

  /** Returns the verdict that follows from the member's responses to calls and probes alone. */
  static MemberVerdict verdict(Ruling ruling, boolean isLeaderless) {
    return verdict(ruling, isLeaderless, false, false, false);
  }

  /**
   * Creates an assessment for each member, with that member's thresholds. The thresholds of all
   * members grow with the response time of the fastest member. A delay that affects even the
   * fastest member is no evidence against any single member, and more probes would only make it
   * worse.
   */
  private static List<Assessment> assess(Evidence evidence) {
    long quickestResponse = Long.MAX_VALUE;
    long quickestQuorum = Long.MAX_VALUE;
    int compared = 0;
    for (MemberEvidence member : evidence.members()) {
      if (member.connection().isReady() && !member.connection().isL7LoadBalancer()) {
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
      long quorumTime =
          member.connection().isL7LoadBalancer() ? member.quorum().took() : quickestQuorum;
      Limits limits = evidence.shared().with(roundTrip, quorumTime);
      var next = new Assessment(evidence.now(), member, limits);
      next.others.addAll(members);
      members.forEach(other -> other.others.add(next));
      members.add(next);
    }
    return members;
  }

  /**
   * Decides whether the member's streams and logins may fail over. {@link LoginTimeouts} has the
   * rules for logins. Other calls fail over on the verdict alone, but streams need more evidence,
   * because resuming them is costly:
   *
   * <ul>
   *   <li>The member's status probe or quorum probe must be overdue right now, since a verdict can
   *       outlast the stall that caused it.
   *   <li>The connection's event loop must be running, or else this client may have caused the
   *       stall.
   *   <li>If all members have just stalled together, they must have had time to recover.
   * </ul>
   */
  private static void allowFailovers(Assessment member, LagRules.Round round) {
    boolean isStillLate =
        member.liveness.isSuspect(member.limits)
            || (member.lag instanceof Lag.Behind && LagRules.isLate(member));
    member.wantIf(
        GIVE_UP_WATCHES,
        member.quorum.awaitedFor() >= FailoverLimits.STRANDED_WATCH
            && member.isAnyOther(other -> other.connection.isReady()));
    if (isStillLate && member.connection.stalledFor() == 0 && member.now - round.settledAt() >= 0) {
      member.want(FAIL_OVER_STREAMS);
      member.wantIf(EVICT_STREAMS, member.quorum.awaitedFor() >= FailoverLimits.HUNG_STREAM);
    }
    member.wantIf(
        FAIL_OVER_LOGINS,
        member.connection.has(Purpose.LOGIN, login -> LoginTimeouts.isOver(member, login)));
  }

  /**
   * Returns how long the ticks may be suspended as far as this member is concerned. The result is 0
   * while a response is outstanding. Otherwise the ticks resume one tick before the next probe for
   * a waiting login is due.
   */
  private static long pause(Assessment member) {
    boolean isInUse = member.isAny(each -> !each.connection.requests().isEmpty());
    if (member.connection.isReady() && (isUndecided(member) || (isInUse && isUnsettled(member)))) {
      return 0;
    }
    long pause = TickClock.UNTIL_STARTED;
    for (WaitingRequest request : member.connection.requests()) {
      boolean isNewLogin =
          request.purpose() == Purpose.LOGIN && request.age() <= Limits.LoginLimits.OVERDUE_TIME;
      long untilDue = isNewLogin ? 0 : SilenceRules.untilDue(member, request);
      if (untilDue != Long.MAX_VALUE) {
        pause = Math.min(pause, untilDue - TICK);
      }
    }
    return pause;
  }

  private static boolean isUndecided(Assessment member) {
    return member.liveness instanceof Liveness.Probed
        || member.life.owed() != Owed.NOTHING
        || member.suspectedFor >= 0
        || member.quorum.isLeaderless()
        || member.verdict() == MemberVerdict.STALE;
  }

  /**
   * Returns whether the ticks must continue for the sake of the member's streams. At each tick, the
   * client updates a stream's {@link StreamFreshness}, and checks whether the stream should fail
   * over. Another tick is needed in each of these cases:
   *
   * <ul>
   *   <li>A quorum probe is in flight.
   *   <li>A watch heartbeat has failed. The time until the streams are stale is counted in ticks.
   *   <li>The member has just confirmed a quorum. Streams learn of that one tick later (see {@link
   *       MemberHealth#currentAt}).
   *   <li>The member is lagging.
   *   <li>The connection leads to an L7 load balancer, where every stream is checked at every tick.
   * </ul>
   */
  private static boolean isUnsettled(Assessment member) {
    return member.quorum.probe().isInFlight()
        || (member.heartbeatAt.isPresent() && member.quorum.isAwaited())
        || member.quorum.sinceConfirmed() <= TICK
        || member.lag instanceof Lag.Behind
        || member.connection.isL7LoadBalancer();
  }
}
