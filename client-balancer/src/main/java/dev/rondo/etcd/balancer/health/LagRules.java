package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;

import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.LatestProbe;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects members that respond but are not up to date, because they are partitioned from the
 * cluster, apply changes late, or are waiting for their disk. The test is a quorum probe: a
 * linearizable read, which a member can answer only after it has caught up.
 *
 * <p>Members are compared in rounds. In a round, the client probes all voting members. The round
 * ends at the first tick at which at least one member has answered. Members that have not answered
 * by that tick have lost the round (they are "overtaken"). Healthy members normally answer within
 * the same tick, so none of them loses. A member is thus measured against the other members, not
 * against a fixed timeout. If all members are slow, or the client itself is slow, no member counts
 * as lagging.
 *
 * <p>Suppose that a linearizable read is sent to a lagging member:
 *
 * <ol>
 *   <li>After {@link Limits#lateRead}, the client sends the member a quorum probe.
 *   <li>At the next tick, that probe is still unanswered, so a round starts.
 *   <li>One tick later, another member has answered, and the lagging member has lost the round.
 *       That is not enough, because after a stall of all members, some member has to be the first
 *       to answer. A second round starts.
 *   <li>After one more tick, the member has lost the second round too, and gets the verdict {@code
 *       BEHIND}. Its streams and linearizable reads fail over, and new calls prefer other members.
 * </ol>
 *
 * <p>Other retryable calls start these steps after {@link Limits#lateCall}. If no call is overdue,
 * the client is in less of a hurry: a watch heartbeat, which is itself a quorum probe, starts a
 * round only when it has been unanswered for {@link Limits#lateProbe}.
 *
 * <p>These rules never cause a disconnect. The client keeps probing a lagging member, and the
 * verdict ends when the member answers within {@link Limits#lateProbe}. A frozen member loses
 * rounds too, but {@link SilenceRules} gives it the more severe verdict {@code SILENT}, and
 * disconnects it.
 */
final class LagRules {
  /** The state of the comparison in which all voting members are probed at the same time. */
  sealed interface Round {
    /**
     * Returns the time by which all members have had a chance to recover from a stall that affected
     * them all. Streams do not fail over before then.
     */
    long settledAt();

    /**
     * No round is in progress.
     *
     * @param unansweredAt when a round last ended without any answer. An overdue probe that was
     *     sent before then does not start a new round by itself
     */
    record Closed(long unansweredAt, long settledAt) implements Round {}

    /** A round is in progress: all voting members have been probed, and none has answered yet. */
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
    // Repeat the probes every second tick, for members that rejected one for lack of a leader.
    if (round instanceof Round.Open open && open.ticks() % 2 == 0) {
      voters.forEach(member -> member.want(PROBE_QUORUM));
    }
    return round;
  }

  /**
   * Returns whether the member's quorum probe is overdue. A probe is not overdue while it may be
   * queued behind a large response.
   */
  static boolean isLate(Assessment member) {
    LatestProbe probe = member.quorum.probe();
    long late = member.limits.lateProbe();
    // A new probe gets its full time again if the failure of the previous one proves little. An
    // election makes even a healthy member reject a probe, and an old failure may be long over.
    boolean isJustAsked =
        probe.isInFlight() ? member.now - probe.startedAt() < late : member.wants(PROBE_QUORUM);
    boolean isOutdated =
        probe.endedAt() - member.quorum.awaitedAt() > 0
            && member.now - probe.endedAt() > Limits.MAX_EVIDENCE_AGE;
    boolean isExcused =
        isJustAsked && (probe.wasRefused() || isOutdated) && !member.quorum.isLeaderless();
    return member.quorum.awaitedFor() >= late && !isExcused && !member.connection.isReceiving();
  }

  /**
   * Returns whether a quorum probe has been unanswered for so long that {@link SilenceRules} should
   * treat it like a waiting call. That is the case after {@link Limits#SILENT_QUORUM_PROBE}.
   *
   * <p>If the member sends any data after that point, it is alive and only lagging, so constant
   * status probes would be useless. The quorum probe then stops counting as a waiting call until
   * the member has sent nothing for {@link Limits#STALE_AFTER}. Nothing else changes in the
   * meantime: the member can still be {@code BEHIND}, and a real call that waits there still starts
   * the silence check.
   */
  static boolean mayBeSilent(Assessment member) {
    long heardAfter = member.life.heardAt() - member.quorum.awaitedAt();
    LatestProbe probe = member.quorum.probe();
    return (member.connection.isVoter() || member.connection.hasStrandedWatches())
        && (probe.isInFlight() || !probe.wasRefused())
        && member.quorum.awaitedFor() > Limits.SILENT_QUORUM_PROBE
        && (heardAfter <= Limits.SILENT_QUORUM_PROBE
            || member.now - member.life.heardAt() >= Limits.STALE_AFTER);
  }

  /**
   * Returns whether the member is up to date again. A {@code BEHIND} member must also answer in
   * time. Otherwise a member that always lags by 2 s would get calls again every 2 s.
   */
  private static boolean hasCaughtUp(Assessment member) {
    if (member.lag instanceof Lag.Behind behind) {
      return member.quorum.isCurrentAt(behind.awaitedAt())
          && member.quorum.took() <= member.limits.lateProbe();
    }
    return member.lag instanceof Lag.Overtaken once && member.quorum.isCurrentAt(once.awaitedAt());
  }

  /**
   * Returns whether to probe an unhealthy member to see if it has recovered. Calls avoid that
   * member, so only a probe can end its verdict.
   *
   * <p>A lagging member is probed with a backoff of one quarter of the time since its verdict, up
   * to {@link Limits#REPEAT}. A member without a leader is probed once another member has confirmed
   * a quorum.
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
   * Returns whether this member's unanswered probe should start a round. An overdue probe counts
   * only if the member also has a call in flight or an open stream. Otherwise, on a slow cluster,
   * the probes of each round would start the next round. (A watch heartbeat always meets this
   * condition, because it is sent only for an open stream.) If a call is already overdue, the round
   * starts without waiting for the probe to become overdue too.
   */
  private static boolean needsRound(Assessment member, boolean hasLateRequest, Round.Closed last) {
    boolean isProbedSince = member.quorum.probe().startedAt() - last.unansweredAt() >= 0;
    return !(member.lag instanceof Lag.Behind)
        && !member.connection.requests().isEmpty()
        && (hasLateRequest ? member.quorum.isAwaited() : isProbedSince && isLate(member));
  }

  /**
   * Advances an open round by one tick, and closes it once a member has answered or all probes have
   * failed.
   */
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

  /**
   * Records that the member has lost a round. It becomes {@code BEHIND} if it has already lost a
   * round without answering since, and its probe is overdue.
   */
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
