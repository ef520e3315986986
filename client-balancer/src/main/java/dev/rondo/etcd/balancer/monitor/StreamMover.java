package dev.rondo.etcd.balancer.monitor;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.StreamFreshness;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.routing.RoutingRules.Traffic;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Has long-lived streams reopened elsewhere, as the {@link RoutingRules} say. It advises their
 * owners to move them, and evicts them only in the end.
 *
 * <p>Each move beyond the budget doubles the time for which streams wait before the next one. So
 * they do not wander on a busy machine, or if it is they that stall each member, as a watch with a
 * long past does.
 *
 * <p>Behind a balancer of requests, "elsewhere" is the same connection. A stream is stuck there if
 * its first request or a renewal is not answered, or if it does not reach the revision of other
 * responses. It moves once a later probe has been answered.
 *
 * <p>Each tick also updates the {@link StreamFreshness} of watches. Runs in gRPC's synchronization
 * context.
 */
final class StreamMover {
  private static final Status MISDIRECTED =
      Status.UNAVAILABLE.withDescription(
          "the load balancer has sent the stream to a lagging member, while other members respond");

  private static final Status CORRUPT =
      Status.UNAVAILABLE.withDescription(
          "moved away from the member, because etcd has raised the CORRUPT alarm for it");

  /** The ticks in a row in which one stream is badly served. */
  private static final class Episode {
    final Budget budget;
    final int tokens; // at the start
    final long startNanos;
    long length = -TICK;
    long nextAdvice; // 0 before the first
    boolean isOvertaken; // by a probe

    Episode(Budget budget, long startNanos) {
      this.budget = budget;
      this.tokens = budget.tokens();
      this.startNanos = startNanos;
    }

    long patience() {
      return MoveLimits.streamPatience(1 - tokens);
    }

    boolean tryAdvise() {
      boolean isDue = length >= nextAdvice;
      if (isDue) {
        nextAdvice = length + Limits.REPEAT;
        pay();
      }
      return isDue;
    }

    /** Streams that are badly served at the same time pay only once. */
    void pay() {
      if (budget.tokens() >= tokens && 1 - budget.tokens() < MoveLimits.MAX_STREAM_DOUBLINGS) {
        budget.spend(1);
      }
    }
  }

  private final Scheduler scheduler;
  private final MonitoredBalancer balancer;
  private final Budget moves;
  private final Budget balancedMoves;
  private Map<AttemptStream, Episode> episodes = new LinkedHashMap<>();

  StreamMover(Scheduler scheduler, MonitoredBalancer balancer) {
    this.scheduler = scheduler;
    this.balancer = balancer;
    this.moves = new Budget(MoveLimits.STREAM_MOVES, scheduler::nanoTime);
    this.balancedMoves = new Budget(BalancerLimits.STREAM_MOVES, scheduler::nanoTime);
  }

  void check(List<MonitoredConnection> members) {
    Map<AttemptStream, Episode> earlier = episodes;
    episodes = new LinkedHashMap<>();
    for (MonitoredConnection member : members) {
      for (AttemptStream attempt : member.connection().attempts()) {
        MonitoredStream stream = attempt.attempt().monitoredStream();
        if (stream != null && member.connection().isReady()) {
          check(member, attempt, stream, earlier.get(attempt));
        }
      }
    }
  }

  private void check(
      MonitoredConnection member,
      AttemptStream attempt,
      MonitoredStream stream,
      @Nullable Episode earlier) {
    MemberHealth health = member.health();
    boolean isStuck =
        health.balancesStreams()
            && member.connection().isFree()
            && isStuck(member, attempt, stream);
    if (stream.readableKey() != null) { // it has a watch
      updateFreshness(member, attempt, stream);
    }
    stream.setStale(health.wants(WantedAction.MARK_STALE) || stream.progress().isStale());
    if (health.isCorrupt() && !stream.isRenewal() && hasHealthyVoter()) {
      attempt.leave(CORRUPT); // the owner cannot choose to stay, and the move needs no budget
      health.clock().start();
      return;
    }
    if (!isStuck && !RoutingRules.isOvertaken(health.verdict())) {
      if (earlier != null
          && !health.isBalancer()
          && 2 * (earlier.length + TICK) >= earlier.patience()) {
        earlier.pay(); // a stall that has almost caused a move shows that the patience is too short
      }
      return;
    }
    Episode episode =
        earlier != null
            ? earlier
            : new Episode(isStuck ? balancedMoves : moves, scheduler.nanoTime());
    episodes.put(attempt, episode);
    episode.length += TICK;
    boolean mustLeave = episode.length >= episode.patience() && mustLeave(member, stream);
    if (mustLeave || (isStuck && isMisdirected(member, episode))) {
      Status why =
          mustLeave
              ? Status.UNAVAILABLE.withDescription(
                  "moved away from the member: " + health.reason(health.verdict()))
              : MISDIRECTED;
      if (episode.tryAdvise()) {
        stream.adviseMove(() -> moveIfStillNeeded(member, attempt, why));
      }
      if (health.wants(WantedAction.EVICT_STREAMS)
          || (isStuck && episode.length >= MoveLimits.HUNG_STREAM)) {
        attempt.evict(why);
      }
    }
  }

  private boolean hasHealthyVoter() {
    return balancer.targets().get().verdicts(RequiredMember.VOTERS).stream()
        .anyMatch(RoutingRules::isSound);
  }

  private static void updateFreshness(
      MonitoredConnection member, AttemptStream attempt, MonitoredStream stream) {
    MemberHealth health = member.health();
    StreamFreshness freshness = stream.freshness();
    long latest = member.probes().latestRevision();
    health.revisionShownAt().ifPresent(time -> freshness.revisionShown(time, latest));
    long now = health.clock().nanoTime();
    if (attempt.hasIncompleteMessage()) {
      freshness.eventsReceived(/* revision= */ 0, now);
    }
    OptionalLong confirmedAt = stream.confirmedAt(health);
    if (member.connection().isLineBusy()) {
      freshness.lineIsBusy(confirmedAt, now);
    }
    if (!freshness.tick(confirmedAt, latest, now)) {
      health.clock().start(); // a later tick may find the stream quiet
    }
    if (freshness.wantsRevision(confirmedAt)) {
      member
          .probes()
          .readRevision(found -> freshness.revisionShown(confirmedAt.getAsLong(), found));
    }
  }

  /** The owner may have taken its time. Called on any thread. */
  private static void moveIfStillNeeded(
      MonitoredConnection member, AttemptStream attempt, Status why) {
    if (member.health().isBalancer() || RoutingRules.isOvertaken(member.health().verdict())) {
      member.probes().skipTurns();
      attempt.attempt().evict(why);
    }
  }

  /** Another member would only forward renewals to the leader, and one at a time. */
  private boolean mustLeave(MonitoredConnection member, MonitoredStream stream) {
    long leader = balancer.leaderId().getAsLong();
    boolean isLeader = leader != 0 && leader == member.connection().member().memberId();
    return member.health().wants(WantedAction.MOVE_STREAMS)
        && !(stream.isRenewal() && isLeader)
        && RoutingRules.mustLeave(
            Traffic.STREAM,
            member.health().verdict(),
            balancer.targets().get().verdicts(RequiredMember.VOTERS));
  }

  /**
   * Counts a tick for a stream at a balancer of requests. Without a faulty member, it gets twice
   * the time.
   */
  private static boolean isStuck(
      MonitoredConnection member, AttemptStream attempt, MonitoredStream stream) {
    MemberHealth health = member.health();
    StreamProgress progress = stream.progress();
    long stuckFor = attempt.openFor();
    if (!stream.isRenewal() && progress.hasBegun()) {
      progress.tick(member.probes().latestRevision(), stream.canRequestProgress());
      if (progress.isRequestDue()) {
        stream.requestProgress();
      }
      stuckFor = progress.stuckFor();
    }
    return stuckFor > (health.hasFaultyMember() ? 1 : 2) * health.limits().lateAtBalancer()
        && !member.connection().isReceiving();
  }

  /**
   * After the probe, the stream gets one more tick, because members answer in any order after a
   * stall.
   */
  private static boolean isMisdirected(MonitoredConnection member, Episode episode) {
    boolean wasOvertaken = episode.isOvertaken;
    episode.isOvertaken = member.health().isCurrentAt(episode.startNanos);
    if (!episode.isOvertaken) {
      member.quorum().lookForFault();
    }
    return wasOvertaken && (episode.length >= episode.patience() || member.isFaultShown());
  }
}
