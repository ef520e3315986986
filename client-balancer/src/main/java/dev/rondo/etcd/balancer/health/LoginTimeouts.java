package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_CALLS;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.Limits.LoginLimits;
import java.util.List;

/**
 * Decides when a waiting login (authentication request) causes probes, and when it fails over.
 *
 * <p>A login costs its member a slow password hash, and can take seconds when a fleet of clients
 * starts. It therefore gets more time than other calls, and the client takes the cheapest step
 * first: a status probe, then a quorum probe, and only then a second login at another member.
 */
final class LoginTimeouts {
  private LoginTimeouts() {}

  /**
   * Returns the time until the login counts as a waiting call, so that its member is probed if it
   * sends no data. That first happens after {@link LoginLimits#FIRST_PROBE}. If the member sends
   * data after that, the next probe is postponed. The delay equals the login's age when the data
   * arrived, or {@link LoginLimits#PROBE_PAUSE} if that is longer.
   */
  static long untilProbe(Assessment member, WaitingRequest login) {
    long heardAfter = member.life.heardAt() - login.startedAt();
    long dueAfter =
        heardAfter <= LoginLimits.FIRST_PROBE
            ? LoginLimits.FIRST_PROBE
            : heardAfter + Math.max(heardAfter, LoginLimits.PROBE_PAUSE);
    return login.startedAt() + dueAfter - member.now;
  }

  /**
   * Returns whether a waiting login justifies a quorum probe. While the client has no token,
   * nothing else would reveal that the member is partitioned from the cluster. The member must have
   * answered a status probe promptly, because a member that is slow at everything is just busy with
   * other logins.
   */
  static boolean suspectsQuorum(Assessment member, WaitingRequest login) {
    return member.connection.isVoter()
        && member.life.isPromptSince(login.startedAt() + LoginLimits.FIRST_PROBE)
        && member.quorum.sinceSettled() >= login.age();
  }

  /**
   * Returns whether to send a status probe to learn the Raft term, because a login is overdue
   * behind an L7 load balancer. An election can drop a login, and the client retries a lost login
   * only if it has noticed the election (see {@link PendingWrite#loginMetElection}).
   *
   * <p>The client already sends quorum probes on such a connection, and the healthy members reject
   * them for lack of a token. These rejections are signs of life, so {@link SilenceRules} sends no
   * status probe. But they contain no term, so the client would not notice an election.
   */
  static boolean needsTerm(Assessment member) {
    return member.connection.isL7LoadBalancer()
        && member.now - member.life.probedAt() >= Limits.REPEAT
        && member.connection.has(Purpose.LOGIN, login -> login.age() >= LoginLimits.OVERDUE_TIME);
  }

  /** Returns whether a login should fail over to another member. */
  static boolean isOver(Assessment member, WaitingRequest login) {
    return isAtSilentMember(member, login) || isAtIsolatedMember(member, login);
  }

  private static boolean isAtSilentMember(Assessment member, WaitingRequest login) {
    List<Assessment> elsewhere =
        member.others.stream()
            .filter(
                other ->
                    other.connection.isVoter()
                        && other.verdict() != MemberVerdict.SILENT
                        && !other.connection.member().equals(member.connection.member()))
            .toList();
    boolean isBusy =
        member.life.heardAt() - login.startedAt() > LoginLimits.FIRST_PROBE
            || elsewhere.stream().anyMatch(other -> other.life.busyAt() - login.startedAt() >= 0);
    long limit =
        Limits.doubled(isBusy ? LoginLimits.BUSY_SILENCE : LoginLimits.SILENCE, login.failovers());
    return !elsewhere.isEmpty()
        && (member.liveness.isSilentAlone(member.limits) || member.wants(GIVE_UP_CALLS))
        && member.liveness.silentFor() >= limit;
  }

  /**
   * Returns whether a login is waiting at a member that answers status probes promptly but has no
   * quorum. A login fails over for this reason at most once, because etcd keeps hashing the
   * abandoned password, and a healthy member that is busy hashing can look the same.
   */
  private static boolean isAtIsolatedMember(Assessment member, WaitingRequest login) {
    return login.failovers() == 0
        && member.verdict() == MemberVerdict.ISOLATED
        && member.quorum.awaitedFor() >= LoginLimits.QUORUM_WAIT
        && member.lag instanceof Lag.Behind behind
        && member.life.isPromptSince(behind.foundAt());
  }
}
