package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static dev.rondo.etcd.balancer.health.WantedAction.MARK_STALE;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;

import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import java.util.OptionalLong;

/**
 * Decides when a member has to prove that it is in contact with a quorum. The proof is a quorum
 * probe, which is a linearizable read. These rules send one for two reasons, and never cause a
 * disconnect.
 *
 * <p><b>An overdue write or login.</b> A leader that is partitioned from the cluster still accepts
 * writes, but cannot commit them.
 *
 * <ol>
 *   <li>After {@link Limits#overdueWrite}, the client sends the member a quorum probe, unless
 *       another call has shown a quorum there in the meantime, or no other member is connected.
 *   <li>When the probe has been unanswered for {@link Limits#probeWait}, the member gets the
 *       verdict {@code NO_QUORUM}. If it is the leader, the client holds new writes back.
 *   <li>The suspicion ends when the member confirms a quorum. It also ends if the member rejects
 *       the probe, because the member will then reject writes too instead of leaving them
 *       unanswered. The verdict ends with the suspicion, unless the member reports that it has no
 *       leader.
 * </ol>
 *
 * <p>A member that itself reports that it has no leader gets {@code NO_QUORUM} immediately, without
 * these steps. {@link LoginTimeouts#suspectsQuorum} says when a login causes a quorum probe.
 *
 * <p><b>The watch heartbeat.</b> A watch on keys that do not change looks the same as a watch at a
 * member that has stopped applying changes. The member that serves the watches therefore gets a
 * quorum probe at the heartbeat interval, unless other calls have shown that it is up to date. If a
 * heartbeat is unanswered for {@link Limits#STALE_AFTER}, the member gets the verdict {@code
 * STALE}. If other members are healthy, {@link LagRules} finds the fault much sooner.
 */
final class QuorumRules {
  private QuorumRules() {}

  static void apply(Assessment member, long heartbeat) {
    suspectQuorum(member);
    scheduleHeartbeat(member, heartbeat);
  }

  /**
   * Starts, continues or ends the suspicion that the member has lost its quorum, which a leader may
   * not have noticed itself. A confirmed quorum ends the suspicion. So does a rejected probe,
   * because the member will then reject writes too instead of leaving them unanswered.
   */
  private static void suspectQuorum(Assessment member) {
    long before = member.former.suspectedFor();
    boolean canAnswer = member.connection.isFree() && !member.connection.isSaturated();
    if (before >= 0 && member.quorum.sinceSettled() > before + TICK) {
      member.suspectedFor = before + TICK;
    } else if (canAnswer && member.connection.has(request -> isOverdue(member, request))) {
      member.suspectedFor = 0;
    }
    member.wantIf(PROBE_QUORUM, canAnswer && member.suspectedFor >= 0);
  }

  /**
   * Returns whether a write or login has waited long enough to justify a quorum probe. A write
   * counts only if the member has not confirmed a quorum for just as long. This spares a leader
   * that is merely busy, because each write that it completes confirms its quorum.
   */
  private static boolean isOverdue(Assessment member, WaitingRequest request) {
    return switch (request.purpose()) {
      case PLAIN_WRITE, REPEATABLE_WRITE ->
          Math.min(request.waited(), member.quorum.sinceConfirmed()) >= member.limits.overdueWrite()
              && member.isAnyOther(other -> other.connection.isReady());
      case LOGIN -> LoginTimeouts.suspectsQuorum(member, request);
      default -> false;
    };
  }

  /**
   * Says when the next watch heartbeat is due, and marks the member's streams as stale if a
   * heartbeat is overdue. Each call that shows the member to be up to date postpones the heartbeat.
   */
  private static void scheduleHeartbeat(Assessment member, long heartbeat) {
    Quorum quorum = member.quorum;
    OptionalLong oldestStream =
        member.connection.requests().stream()
            .filter(request -> needsHeartbeat(member, request))
            .mapToLong(request -> member.now - request.startedAt())
            .max();
    if (oldestStream.isEmpty()) {
      return;
    }
    if (!quorum.probe().isInFlight()) {
      long unconfirmedFor = Math.min(member.now - quorum.currentAt(), oldestStream.getAsLong());
      member.heartbeatAt =
          OptionalLong.of(
              quorum.isAwaited()
                  ? quorum.probe().startedAt() + Math.min(heartbeat, Limits.REPEAT)
                  : member.now - unconfirmedFor + heartbeat);
    }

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
   * Returns whether a stream needs heartbeats. Watch streams always do. An answered lease renewal
   * is proof enough for a renewal stream, except on old etcd versions, where a deposed leader may
   * keep confirming renewals.
   */
  private static boolean needsHeartbeat(Assessment member, WaitingRequest request) {
    return request.purpose() == Purpose.WATCHES
        || (request.purpose() == Purpose.RENEWALS && member.quorum.mayRenewWhenDeposed());
  }
}
