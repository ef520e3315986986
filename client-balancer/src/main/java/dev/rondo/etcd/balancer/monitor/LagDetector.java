package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.Freshness;
import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds members that respond, but are not current: they have lost their peers, apply changes late,
 * or wait for their disk.
 *
 * <p>A heartbeat or a request that is late raises the doubt, and a quorum probe asks the member. If
 * that is late too, all members are probed in rounds. A round ends when one of them answers, and
 * has then overtaken those that have not. So a member is measured by the responses of others, and
 * not by the clock: if all are slow, or this client is, none falls behind.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class LagDetector {
  /** However slow the cluster is, a doubt waits no longer than this. */
  private static final Duration MAX_USUAL = Duration.ofMillis(500);

  private static final Duration MAX_RECHECK_PAUSE = Duration.ofSeconds(1);

  /**
   * A member that lets a probe wait for this long may be silent, which is then checked at
   * intervals. A disconnect ends streams that could have stayed, so it should not come any sooner.
   */
  private static final int SILENCE_TICKS = LivenessSettings.ticks(Duration.ofMillis(800));

  private static final int SILENCE_PERIOD_TICKS = LivenessSettings.ticks(Duration.ofSeconds(2));

  private record Round(int tick, long nanoTime) {}

  private final HealthContext context;
  private final Collection<MonitoredConnection> members; // a live view
  private @Nullable Round round; // null between two
  private long unansweredAt; // when a round last ended without an answer
  private Duration usual = Duration.ZERO; // how long a confirmation may take without being late

  LagDetector(HealthContext context, Collection<MonitoredConnection> members) {
    this.context = context;
    this.members = members;
    this.unansweredAt = context.clock().nanoTime();
  }

  void check(int tick) {
    List<MonitoredConnection> voters =
        members.stream().filter(member -> member.prober().canConfirmQuorum()).toList();
    usual = usual(voters);
    if (round != null) {
      continueRound(round, voters, tick);
    }
    for (MonitoredConnection member : voters) {
      if (member.freshness().isBehind() && isPrompt(member)) {
        member.freshness().caughtUp();
      }
      if (member.freshness().awaitedTicks() % SILENCE_PERIOD_TICKS == SILENCE_TICKS) {
        member.health().expectResponse();
      }
      if (isRecheckDue(member, voters) || (voters.size() > 1 && hasLateRequest(member, tick))) {
        member.prober().quorum();
      }
    }
    if (round == null
        && voters.size() > 1
        && voters.stream().anyMatch(member -> needsRound(member, tick))) {
      round = new Round(tick, context.clock().nanoTime());
      voters.forEach(member -> member.prober().quorum());
    }
  }

  /** Returns twice the time of the quickest member, so that a slow cluster gets no more probes. */
  private Duration usual(List<MonitoredConnection> voters) {
    Duration quickest = MAX_USUAL;
    for (MonitoredConnection member : voters) {
      quickest = Durations.min(quickest, member.freshness().took());
    }
    return Durations.clamp(quickest.plus(quickest), context.limits().quietThreshold(), MAX_USUAL);
  }

  /** Returns the ticks after which a confirmation by this member is late. */
  private int lateTicks(MonitoredConnection member) {
    return member.health().liveness().within(usual, 2);
  }

  /** Returns whether a probe waits for too long, and not behind a large response. */
  boolean isLate(MonitoredConnection member) {
    return member.freshness().awaitedTicks() >= lateTicks(member)
        && !member.connection().isReceiving()
        && !isJustAskedAgain(member);
  }

  /** An election fails the probe of a sound member. The pause until the next is not its fault. */
  private boolean isJustAskedAgain(MonitoredConnection member) {
    long waited = context.clock().nanoTime() - member.freshness().probedAt();
    return member.freshness().isRefusing()
        && !member.health().isLeaderless()
        && member.health().quorum().isProbeInFlight()
        && waited < lateTicks(member) * LivenessSettings.TICK.toNanos();
  }

  private boolean isPrompt(MonitoredConnection member) {
    Duration late = LivenessSettings.TICK.multipliedBy(lateTicks(member));
    return member.freshness().took().compareTo(late) <= 0;
  }

  /**
   * Calls avoid a member with a verdict, so only a probe can end it. One that has seen no leader is
   * asked once another has a quorum. One that is behind is asked after a quarter of the time since.
   */
  private boolean isRecheckDue(MonitoredConnection member, List<MonitoredConnection> voters) {
    Freshness freshness = member.freshness();
    long probedAt = freshness.probeEndedAt();
    if (!freshness.isBehind()) {
      return member.health().isLeaderless()
          && voters.stream()
              .anyMatch(other -> !other.equals(member) && other.freshness().isCurrentAt(probedAt));
    }
    long now = context.clock().nanoTime();
    long pause = Math.min((now - freshness.behindSince()) / 4, MAX_RECHECK_PAUSE.toNanos());
    return now - probedAt >= pause;
  }

  private boolean hasLateRequest(MonitoredConnection member, int tick) {
    if (member.connection().isReceiving()) {
      return false;
    }
    int late = lateTicks(member);
    for (AttemptStream attempt : member.connection().attempts()) {
      if (isLateCall(attempt, member.freshness(), late, tick)
          || isLateOnStream(attempt, member.freshness(), late, tick)) {
        return true;
      }
    }
    return false;
  }

  /** Only a linearizable read moves before it is stuck. Reads may all be large, and take long. */
  private boolean isLateCall(AttemptStream call, Freshness freshness, int late, int tick) {
    if (call.age(tick) < late || !call.mayMove() || freshness.isCurrentAt(call.startNanos())) {
      return false;
    }
    boolean isLinearizable = call.attempt().request().requiredMember() == RequiredMember.QUORUM;
    return call.age(tick) >= LivenessSettings.ticks(MAX_USUAL)
        || (isLinearizable && call.age(tick) >= (int) (2 * context.slowReads().average()));
  }

  /** etcd never answers some requests of a stream, so each is worth only one probe. */
  private static boolean isLateOnStream(
      AttemptStream stream, Freshness freshness, int late, int tick) {
    AttemptStream.OpenRequest open = stream.openRequest();
    return open != null
        && tick - open.tick() >= late
        && open.nanoTime() - freshness.probedAt() > 0
        && !freshness.isCurrentAt(open.nanoTime());
  }

  /**
   * A late probe matters only where something else waits, or each round on a slow cluster would
   * cause the next. A request that has waited already stands for most of the time of the probe.
   */
  private boolean needsRound(MonitoredConnection member, int tick) {
    Freshness freshness = member.freshness();
    return !freshness.isBehind()
        && member.connection().inFlight() > 0
        && freshness.probedAt() - unansweredAt >= 0
        && (isLate(member) || (freshness.awaitedTicks() > 0 && hasLateRequest(member, tick)));
  }

  private void continueRound(Round open, List<MonitoredConnection> voters, int tick) {
    List<MonitoredConnection> answered =
        voters.stream().filter(member -> member.freshness().isCurrentAt(open.nanoTime())).toList();
    if (!answered.isEmpty()) {
      round = null;

      conclude(voters, answered);
    } else if (voters.stream().noneMatch(member -> member.health().quorum().isProbeInFlight())) {
      round = null;
      unansweredAt = context.clock().nanoTime();
    } else if ((tick - open.tick()) % 2 == 0) {
      // those that saw no leader may see one now
      voters.forEach(member -> member.prober().quorum());
    }
  }

  private void conclude(List<MonitoredConnection> voters, List<MonitoredConnection> answered) {
    boolean hasNewVerdict = false;
    for (MonitoredConnection member : voters) {
      if (member.freshness().isAwaited() && !answered.contains(member)) {
        hasNewVerdict |= member.freshness().overtaken(isLate(member));
      }
    }
    if (hasNewVerdict) {
      if (voters.stream().allMatch(member -> member.freshness().isBehind())) {
        answered.forEach(best -> best.freshness().caughtUp());
      }
      voters.forEach(member -> member.prober().status()); // there may be a new leader
    }
  }
}
