package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.LivenessState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ResponseTime;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.List;

/**
 * How long a login may wait before the monitor acts.
 *
 * <p>A login costs its member a password hash, and takes seconds when a fleet starts. So it gets
 * more time than other calls, and the steps come in the order of their price: a status probe, a
 * quorum probe, and only then a second hash at another member.
 */
final class LoginPatience {
  /** One password would have been hashed by now, so the member is asked whether it is alive. */
  private static final Duration FIRST_PROBE = Duration.ofMillis(250);

  /** The least time between two probes, or a fleet would keep busy members from their hashes. */
  private static final Duration MIN_PAUSE = Duration.ofSeconds(2);

  /** The least number of ticks for which a member has failed to answer before a login leaves it. */
  static final int MOVE = LivenessSettings.ticks(Duration.ofMillis(500));

  /** How long a member has to be silent before a login leaves it for another. */
  private static final Duration SILENCE = Duration.ofMillis(1_500);

  /**
   * The same while a fleet may be logging in, whose hashes can keep a member silent for seconds.
   */
  private static final Duration BUSY_SILENCE = Duration.ofSeconds(4);

  private LoginPatience() {}

  /**
   * Returns whether a login has waited long enough at a silent member. It gets twice the time after
   * each member that it has left, which may only be busy.
   */
  static boolean isOver(AttemptStream login, List<EndpointConnection> voters) {
    EndpointConnection here = login.connection();
    List<ResponseTime> others =
        voters.stream()
            .filter(other -> !other.member().equals(here.member()))
            .map(other -> other.health().responseTime())
            .toList();
    boolean isBusy =
        here.health().heardAt() - login.startNanos() > FIRST_PROBE.toNanos()
            || others.stream().anyMatch(other -> other.wasSlowSince(login.startNanos()));
    Duration limit =
        (isBusy ? BUSY_SILENCE : SILENCE).multipliedBy(1L << login.attempt().earlierEvictions());
    LivenessState liveness = here.health().liveness();
    return !others.isEmpty() && liveness.isOvertaken() && liveness.isSilentFor(limit);
  }

  /**
   * Returns the time until a login counts as a waiting call, for which its member is probed. Each
   * sign of life puts that off by as long as the login had waited.
   */
  static long nanosUntilProbe(AttemptStream login, MemberHealth health) {
    long heardAfter = health.heardAt() - login.startNanos();
    long dueAfter =
        heardAfter <= FIRST_PROBE.toNanos()
            ? FIRST_PROBE.toNanos()
            : heardAfter + Math.max(heardAfter, MIN_PAUSE.toNanos());
    return login.startNanos() + dueAfter - health.context().clock().nanoTime();
  }

  /** Returns the least such time of the logins on a connection; {@code Long.MAX_VALUE} for none. */
  static long nanosUntilProbe(EndpointConnection connection) {
    long least = Long.MAX_VALUE;
    for (AttemptStream attempt : connection.attempts()) {
      if (attempt.kind() == CallAttempt.Kind.LOGIN) {
        least = Math.min(least, nanosUntilProbe(attempt, connection.health()));
      }
    }
    return least;
  }

  /**
   * Returns whether the member should be asked for its quorum: without a token, nothing else shows
   * that it is cut off. One that is slow in everything is only busy with other logins.
   */
  static boolean doubtsQuorum(AttemptStream login, MemberHealth health, int tick) {
    return health.responseTime().isPromptSince(login.startNanos() + FIRST_PROBE.toNanos())
        && !health.quorum().isSettledSince(tick - login.age(tick));
  }

  /**
   * Returns whether an election may have dropped a login. Probes also overtake one that waits for
   * its hash, but a member with such a queue is not prompt.
   */
  static boolean mayBeLost(AttemptStream login) {
    return login.hasMetElection()
        && login.connection().health().responseTime().isPromptSince(login.startNanos());
  }

  /** Returns whether an attempt is a login that needs no tick until its next probe. */
  static boolean isQueued(AttemptStream attempt, int tick) {
    return attempt.kind() == CallAttempt.Kind.LOGIN
        && attempt.age(tick) > MOVE
        && !attempt.isEvicted()
        && !mayBeLost(attempt);
  }

  /** A login leaves a member that responds promptly, but has no quorum. It does so only once. */
  static boolean isStranded(AttemptStream call, MemberHealth health) {
    return call.attempt().earlierEvictions() == 0
        && health.verdict() == MemberVerdict.ISOLATED
        && health.freshness().awaitedTicks() >= MOVE
        && health.responseTime().isPromptSince(health.freshness().behindSince());
  }
}
