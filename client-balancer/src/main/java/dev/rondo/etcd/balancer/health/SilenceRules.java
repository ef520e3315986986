package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.CHECK_HEALTH;
import static dev.rondo.etcd.balancer.health.WantedAction.DISCONNECT;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_CALLS;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_WRITES;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;
import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.Liveness.Elsewhere;
import dev.rondo.etcd.balancer.health.Liveness.Probed;
import dev.rondo.etcd.balancer.health.Liveness.Quiet;
import dev.rondo.etcd.balancer.health.MemberEvidence.HealthReply;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.UploadLimits;

/**
 * Finds members that do not respond. It probes those that are quiet while a response is due, and
 * compares them with the others.
 *
 * <p>etcd's response to a probe waits for its disk. So a member is disconnected early only if it
 * does not respond to health checks either.
 */
final class SilenceRules {
  private SilenceRules() {}

  static void apply(Assessment member) {
    if (member.life.isHeard()) {
      member.liveness = new Quiet(0);
    } else if (member.liveness instanceof Quiet quiet) {
      long time = isNeeded(member) ? quiet.time() + TICK : 0;
      boolean isProbed = time >= member.limits.quiet() || member.life.owed() == Owed.PROBE_RESPONSE;
      member.liveness = isProbed ? new Probed(/* isNeeded= */ true) : new Quiet(time);
    } else if (member.liveness instanceof Probed before) { // even if the calls have moved elsewhere
      Probed probed = tickLater(member, before);
      member.liveness = probed;
      act(member, probed);
    }
    if (member.liveness instanceof Quiet
        && member.isAnyOther(SilenceRules::needsComparison)
        && member.connection.isFree()) {
      member.liveness = new Probed(/* isNeeded= */ false);
    }
    // At each tick, because probes time out, and one must be there when the member continues.
    member.wantIf(PROBE_STATUS, member.liveness instanceof Probed);
    member.wantIf(PROBE_STATUS, LoginPatience.needsTerm(member));
  }

  private static boolean isNeeded(Assessment member) {
    boolean isDue =
        member.life.owed() != Owed.NOTHING
            || LagRules.mayBeSilent(member)
            || member.connection.has(request -> untilDue(member, request) <= 0);
    return isDue && !member.connection.has(Purpose.DEFRAGMENTATION);
  }

  /** Returns the time until the member owes a response to a request. */
  static long untilDue(Assessment member, WaitingRequest request) {
    return switch (request.purpose()) {
      case WATCHES, RENEWALS -> Long.MAX_VALUE;
      case LOGIN -> LoginPatience.untilProbe(member, request);
      default -> 0;
    };
  }

  /**
   * The others are probed after one tick. While the probe waits behind uploads, they are asked
   * again and again for a new leader. A member that is only compared asks for nothing, or the
   * probes of slow members would keep causing each other.
   */
  private static boolean needsComparison(Assessment member) {
    return member.former.liveness() instanceof Probed probed
        && probed.isNeeded()
        && !member.life.isHeard()
        && (probed.waited() == 0
            || (probed.waited() % Limits.COMPARISON_INTERVAL == 0
                && (probed.allowance() > 0 || isLineCrowded(member))));
  }

  private static Probed tickLater(Assessment member, Probed before) {
    long allowance = before.waited() == 0 ? member.life.allowance() : before.allowance();
    boolean isNeeded = before.isNeeded() || isNeeded(member);
    long silentFor =
        switch (member.life.healthReply()) {
          case SERVING, NOT_SERVING -> -member.limits.probeTimeout();
          case NOT_ASKED, AWAITED -> before.silentFor();
        };
    return new Probed(
        before.waited() + TICK,
        member.life.hasNewLeader() && before.waited() > 0 ? 0 : allowance,
        isNeeded,
        isNeeded ? silentFor + TICK : 0,
        before.stalled() + Math.min(member.connection.stalledFor(), TICK),
        elsewhere(member, before));
  }

  /**
   * If a large response fills a network that all members share, quiet ones may only be waiting for
   * it.
   */
  private static Elsewhere elsewhere(Assessment member, Probed probed) {
    Elsewhere before = probed.elsewhere();
    boolean isHeard = member.isAnyOther(other -> other.life.isHeard());
    boolean isComparable =
        isHeard
            && member.connection.isOpen()
            && !member.isAny(each -> each.connection.isSaturated());
    boolean hasQuorum =
        probed.isOverdue(member.limits)
            && member.isAnyOther(
                other ->
                    !other.quorum.isLeaderless() && other.quorum.sinceSettled() <= probed.waited());
    return new Elsewhere(
        timeSince(isHeard, before.heardFor()),
        before.isComparable() || isComparable,
        member.life.hasNewLeader() ? Limits.HEAD_START : timeSince(hasQuorum, before.quorumFor()));
  }

  /** Returns the time since something first happened; -1 before that. */
  private static long timeSince(boolean happensNow, long atLastTick) {
    return atLastTick >= 0 ? atLastTick + TICK : happensNow ? 0 : -1;
  }

  private static void act(Assessment member, Probed probed) {
    Limits limits = member.limits;
    Elsewhere elsewhere = probed.elsewhere();
    member.wantIf(CHECK_HEALTH, isHealthCheckDue(member, probed));
    member.wantIf(DISCONNECT, isUnresponsive(member, probed));

    // Another event loop is somewhere else to go too, if that of this connection no longer runs.
    boolean hasLoopStopped = member.connection.stalledFor() >= limits.loneDisconnect();
    if (hasLoopStopped || (elsewhere.isHeard() && probed.aloneFor() >= limits.probeTimeout())) {
      member.want(GIVE_UP_CALLS);
      member.wantIf(GIVE_UP_WRITES, hasLoopStopped || elsewhere.quorumFor() >= Limits.HEAD_START);
    }
    if (probed.isOverdue(limits)
        && elsewhere.isHeard()
        && elsewhere.quorumFor() < 0
        && member.connection.has(Purpose.PLAIN_WRITE)) { // it may be a leader that only pauses
      member.others.forEach(other -> other.wantIf(PROBE_QUORUM, !other.quorum.isLeaderless()));
    }
  }

  /** That is so after a quarter of the time for which the member may be silent. */
  private static boolean isHealthCheckDue(Assessment member, Probed probed) {
    return member.life.healthReply() == HealthReply.NOT_ASKED
        && member.connection.isOpen()
        && !member.connection.isBalancer() // it would reach any member
        && probed.aloneFor() >= Math.max(TICK, Limits.wholeTicks(member.limits.probeTimeout() / 4))
        && (probed.elsewhere().isHeard() || probed.waited() >= member.limits.loneDisconnect() / 4);
  }

  private static boolean isUnresponsive(Assessment member, Probed probed) {
    boolean isLateAlone =
        probed.aloneFor() >= member.limits.disconnect() + probed.stalled() + probed.allowance()
            && !isLineCrowded(member);
    return probed.waited() >= member.limits.loneDisconnect() + probed.allowance()
        || (probed.elsewhere().isComparable()
            && (isLateAlone || member.life.healthReply() == HealthReply.NOT_SERVING));
  }

  /**
   * Returns whether the client's own late requests may fill the line, whose queue then delays or
   * drops packets. The large ones to the quiet member itself do not count, because they have their
   * allowance.
   */
  private static boolean isLineCrowded(Assessment quiet) {
    long bytes =
        lateBytes(quiet, UploadLimits.MAX_SMALL_BYTES)
            + quiet.others.stream().mapToLong(other -> lateBytes(other, Long.MAX_VALUE)).sum();
    return bytes * UploadLimits.SLOWEST_BYTE > UploadLimits.SATURATING_UPLOAD_TIME;
  }

  private static long lateBytes(Assessment member, long maxSize) {
    return member.connection.requests().stream()
        .filter(
            request ->
                member.connection.isReady()
                    && request.age() >= member.limits.lateUpload()
                    && request.bytes() <= maxSize)
        .mapToLong(WaitingRequest::bytes)
        .sum();
  }
}
