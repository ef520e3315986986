package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.HEARTBEAT;
import static dev.rondo.etcd.balancer.health.WantedAction.MARK_STALE;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import dev.rondo.etcd.balancer.limits.Limits;

/**
 * Has a member confirm its quorum: when a write or a login is overdue there, and at intervals while
 * streams rely on it.
 */
final class QuorumRules {
  private QuorumRules() {}

  static void apply(Assessment member, long heartbeat) {
    doubt(member);
    beat(member, heartbeat);
  }

  /**
   * A leader may have lost its quorum unawares. A refusal ends the doubt too: the member will
   * refuse writes.
   */
  private static void doubt(Assessment member) {
    long before = member.former.doubtedFor();
    boolean canAnswer = member.connection.isFree() && !member.connection.isSaturated();
    if (before >= 0 && member.quorum.sinceSettled() > before + TICK) {
      member.doubtedFor = before + TICK;
    } else if (canAnswer && member.connection.has(request -> isOverdue(member, request))) {
      member.doubtedFor = 0;
    }
    member.wantIf(PROBE_QUORUM, canAnswer && member.doubtedFor >= 0);
  }

  /** A leader that is only busy confirms its quorum with each write. */
  private static boolean isOverdue(Assessment member, WaitingRequest request) {
    return switch (request.purpose()) {
      case PLAIN_WRITE, REPEATABLE_WRITE ->
          Math.min(request.waited(), member.quorum.sinceConfirmed()) >= member.limits.overdueWrite()
              && member.isAnyOther(other -> other.connection.isReady());
      case LOGIN -> LoginPatience.doubtsQuorum(member, request);
      default -> false;
    };
  }

  private static void beat(Assessment member, long heartbeat) {
    Quorum quorum = member.quorum;
    if (!member.connection.has(request -> needsHeartbeat(member, request))) {
      return;
    }
    boolean isDue =
        quorum.isAwaited()
            ? member.now - quorum.probe().startedAt() >= Math.min(heartbeat, Limits.REPEAT)
            : untilHeartbeat(member, heartbeat) <= 0;
    member.wantIf(HEARTBEAT, isDue && !quorum.probe().isInFlight());

    boolean isOverdue =
        quorum.awaitedFor() >= Limits.STALE_AFTER
            && member.connection.has(
                request -> needsHeartbeat(member, request) && request.age() >= Limits.STALE_AFTER);
    boolean isStillSlow =
        member.former.actions().contains(MARK_STALE)
            && (quorum.isAwaited() || quorum.took() >= Limits.STALE_AFTER);
    member.wantIf(MARK_STALE, isOverdue || isStillSlow);
  }

  /**
   * Returns the time until the next heartbeat, which calls put off; {@link Long#MAX_VALUE} if none
   * is needed.
   */
  static long untilHeartbeat(Assessment member, long heartbeat) {
    long unconfirmed = member.now - member.quorum.currentAt();
    long left = Long.MAX_VALUE;
    for (WaitingRequest request : member.connection.requests()) {
      if (needsHeartbeat(member, request)) {
        left = Math.min(left, heartbeat - Math.min(unconfirmed, member.now - request.startedAt()));
      }
    }
    return left;
  }

  /** A renewal that is answered shows all that its stream needs, unless etcd is old. */
  private static boolean needsHeartbeat(Assessment member, WaitingRequest request) {
    return request.purpose() == Purpose.WATCHES
        || (request.purpose() == Purpose.RENEWALS && member.quorum.mayRenewWhenDeposed());
  }
}
