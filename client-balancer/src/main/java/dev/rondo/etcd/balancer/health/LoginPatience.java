package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_CALLS;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.LoginLimits;
import java.util.List;

/**
 * How long a login may wait.
 *
 * <p>A login costs its member a password hash, and takes seconds when a fleet starts. So it gets
 * more time than other calls, and the steps come in the order of their price: a status probe, a
 * quorum probe, and only then a second hash at another member.
 */
final class LoginPatience {
  private LoginPatience() {}

  /**
   * Returns the time until a login counts as a waiting call, for which its member is probed. Each
   * sign of life puts that off by as long as the login had waited.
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
   * Returns whether the member should be asked for its quorum: without a token, nothing else shows
   * that it is cut off. One that is slow in everything is only busy with other logins.
   */
  static boolean doubtsQuorum(Assessment member, WaitingRequest login) {
    return member.connection.isVoter()
        && member.life.isPromptSince(login.startedAt() + LoginLimits.FIRST_PROBE)
        && member.quorum.sinceSettled() >= login.age();
  }

  /**
   * A balancer of requests is never quiet while a login is late, because it gets quorum probes. But
   * their refusals have no term, and so hide an election.
   */
  static boolean needsTerm(Assessment member) {
    return member.connection.isBalancer()
        && member.now - member.life.probedAt() >= Limits.REPEAT
        && member.connection.has(Purpose.LOGIN, login -> login.age() >= LoginLimits.OVERDUE_TIME);
  }

  /** Returns whether a login should leave its member. */
  static boolean isOver(Assessment member, WaitingRequest login) {
    return isAtSilentMember(member, login) || isStranded(member, login);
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
        Limits.doubled(isBusy ? LoginLimits.BUSY_SILENCE : LoginLimits.SILENCE, login.moves());
    return !elsewhere.isEmpty()
        && member.wants(GIVE_UP_CALLS)
        && member.liveness.silentFor() >= limit;
  }

  /**
   * A login leaves a member that responds promptly, but has no quorum. It does so only once,
   * because etcd goes on hashing the password, and a member that is busy with that may look the
   * same.
   */
  private static boolean isStranded(Assessment member, WaitingRequest login) {
    return login.moves() == 0
        && member.verdict() == MemberVerdict.ISOLATED
        && member.quorum.awaitedFor() >= LoginLimits.QUORUM_WAIT
        && member.lag instanceof Lag.Behind behind
        && member.life.isPromptSince(behind.foundAt());
  }
}
