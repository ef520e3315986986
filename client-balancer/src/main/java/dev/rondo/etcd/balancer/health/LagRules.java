package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;
import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.LatestProbe;
import dev.rondo.etcd.balancer.limits.Limits;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds members that respond, but are not current: they have lost their peers, apply changes late,
 * or wait for their disk.
 *
 * <p>A heartbeat or a request that is late raises the doubt, and a quorum probe asks the member. If
 * that is late too, all members are probed in rounds. A round ends when one of them answers, and
 * has then overtaken those that have not. So a member is measured by the responses of others, and
 * not by the clock: if all are slow, or this client is, none falls behind.
 */
final class LagRules {
  /** The comparison of all voters. */
  sealed interface Round {
    /** Returns when all members have had time to recover from a stall that they shared. */
    long settledAt();

    /** None is under way. Probes from before the last one without an answer start no other. */
    record Closed(long unansweredAt, long settledAt) implements Round {}

    /** All were probed, and none has answered. */
    record Open(long startedAt, int ticks, long unansweredAt, long settledAt) implements Round {}
  }

  private LagRules() {}

  static Round apply(List<Assessment> members, Round before, long now) {
    List<Assessment> voters = new ArrayList<>(members);
    voters.removeIf(member -> !member.connection.isVoter());
    Round round = before instanceof Round.Open open ? proceed(open, voters, now) : before;
    for (Assessment member : voters) {
      if (hasCaughtUp(member)) {
        member.lag = new Lag.Current();
      }
      member.wantIf(PROBE_QUORUM, isRecheckDue(member));
      if (voters.size() > 1) {
        boolean hasLateRequest = hasLateRequest(member);
        member.wantIf(PROBE_QUORUM, hasLateRequest);
        if (round instanceof Round.Closed closed && needsRound(member, hasLateRequest, closed)) {
          round = new Round.Open(now, 0, closed.unansweredAt(), closed.settledAt());
        }
      }
    }
    if (round instanceof Round.Open open
        && open.ticks() % 2 == 0) { // again, for those that saw no leader
      voters.forEach(member -> member.want(PROBE_QUORUM));
    }
    return round;
  }

  /** Returns whether a probe waits for too long, and not behind a large response. */
  static boolean isLate(Assessment member) {
    LatestProbe probe = member.quorum.probe();
    long late = member.limits.lateProbe();
    // An election fails the probe of a sound member, so the next one gets its own time.
    boolean isJustAsked =
        probe.isInFlight() ? member.now - probe.startedAt() < late : member.wants(PROBE_QUORUM);
    boolean isExcused = isJustAsked && probe.wasRefused() && !member.quorum.isLeaderless();
    return member.quorum.awaitedFor() >= late && !isExcused && !member.connection.isReceiving();
  }

  /** Returns whether a quorum probe counts as a waiting call. Any data puts that off. */
  static boolean mayBeSilent(Assessment member) {
    long heardAfter = member.life.heardAt() - member.quorum.awaitedAt();
    LatestProbe probe = member.quorum.probe();
    return member.connection.isVoter()
        && (probe.isInFlight() || !probe.wasRefused())
        && member.quorum.awaitedFor() > Limits.SILENT_QUORUM_PROBE
        && (heardAfter <= Limits.SILENT_QUORUM_PROBE
            || member.now - member.life.heardAt() >= Limits.STALE_AFTER);
  }

  private static boolean hasCaughtUp(Assessment member) {
    if (member.lag instanceof Lag.Behind behind) {
      return member.quorum.isCurrentAt(behind.awaitedAt())
          && member.quorum.took() <= member.limits.lateProbe();
    }
    return member.lag instanceof Lag.Overtaken once && member.quorum.isCurrentAt(once.awaitedAt());
  }

  /**
   * Calls avoid a member with a verdict, so only a probe can end it. One that has seen no leader is
   * asked once another has a quorum. One that is behind is asked after a quarter of the time since.
   */
  private static boolean isRecheckDue(Assessment member) {
    long probedAt = member.quorum.probe().endedAt();
    if (member.lag instanceof Lag.Behind behind) {
      return member.now - probedAt >= Math.min((member.now - behind.foundAt()) / 4, Limits.REPEAT);
    }
    return member.quorum.isLeaderless()
        && member.isAnyOther(
            other -> other.connection.isVoter() && other.quorum.isCurrentAt(probedAt));
  }

  private static boolean hasLateRequest(Assessment member) {
    return !member.connection.isReceiving()
        && member.connection.has(
            request ->
                !member.quorum.isCurrentAt(request.startedAt()) && isWorthProbe(member, request));
  }

  private static boolean isWorthProbe(Assessment member, WaitingRequest request) {
    return switch (request.purpose()) {
      case LINEARIZABLE_READ -> request.age() >= member.limits.lateRead();
      case READ, REPEATABLE_WRITE -> request.age() >= member.limits.lateCall();
      default -> false;
    };
  }

  /**
   * A late probe matters only where something else waits, or each round on a slow cluster would
   * cause the next. A request that has waited already stands for most of the time of the probe.
   */
  private static boolean needsRound(Assessment member, boolean hasLateRequest, Round.Closed last) {
    boolean isProbedSince = member.quorum.probe().startedAt() - last.unansweredAt() >= 0;
    return !(member.lag instanceof Lag.Behind)
        && !member.connection.requests().isEmpty()
        && (hasLateRequest ? member.quorum.isAwaited() : isProbedSince && isLate(member));
  }

  private static Round proceed(Round.Open open, List<Assessment> voters, long now) {
    List<Assessment> answered =
        voters.stream().filter(member -> member.quorum.isCurrentAt(open.startedAt())).toList();
    if (answered.isEmpty()) {
      return voters.stream().anyMatch(member -> member.quorum.probe().isInFlight())
          ? new Round.Open(
              open.startedAt(), open.ticks() + 1, open.unansweredAt(), open.settledAt())
          : new Round.Closed(now, now);
    }
    for (Assessment member : voters) {
      if (member.quorum.isAwaited() && !answered.contains(member)) {
        overtake(member, voters);
      }
    }
    if (voters.stream().allMatch(member -> member.lag instanceof Lag.Behind)) {
      answered.forEach(best -> best.lag = new Lag.Current());
    }
    long grace =
        Math.max(Math.min(open.ticks() * TICK, Limits.MAX_CATCH_UP_GRACE), open.settledAt() - now);
    return new Round.Closed(open.unansweredAt(), now + grace);
  }

  private static void overtake(Assessment member, List<Assessment> voters) {
    long awaitedAt = member.quorum.awaitedAt();
    if (member.lag instanceof Lag.Overtaken once
        && once.awaitedAt() == awaitedAt
        && isLate(member)) {
      member.lag = new Lag.Behind(awaitedAt, member.now);
      voters.forEach(each -> each.want(PROBE_STATUS)); // there may be a new leader
    } else if (!(member.lag instanceof Lag.Behind)) {
      member.lag = new Lag.Overtaken(awaitedAt);
    }
  }
}
