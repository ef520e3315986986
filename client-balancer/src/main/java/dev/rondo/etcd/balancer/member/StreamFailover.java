package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.Limits.L7Limits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.StreamFreshness;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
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
 * Fails over long-lived streams (watches and lease renewals), according to the {@link
 * RoutingRules}. It first advises a stream's owner to reopen the stream on another member, and
 * evicts (cancels) the stream only as a last resort.
 *
 * <p>Failovers are limited by a budget, and each failover beyond the budget doubles the delay
 * before the next one. This keeps streams from bouncing between members on a busy machine, or when
 * the streams themselves stall each member, as a watch that replays a long history does.
 *
 * <p>Behind an L7 load balancer, the stream is reopened on the same connection, so that the load
 * balancer chooses a member again. There, a stream counts as stuck if its first request or a
 * renewal is not answered, or if it does not reach the revision that the client has seen in other
 * responses. A stuck stream fails over once a probe that was sent later has been answered.
 *
 * <p>At each tick, this class also updates the {@link StreamFreshness} of watch streams. Runs in
 * gRPC's synchronization context.
 */
final class StreamFailover {
  private static final Status MISDIRECTED =
      Status.UNAVAILABLE.withDescription(
          "the load balancer has sent the stream to a lagging member, while other members respond");

  private static final Status CORRUPT =
      Status.UNAVAILABLE.withDescription(
          "moved away from the member, because its data may be damaged");

  /** A series of consecutive ticks in which one stream is stuck, or its member is faulty. */
  private static final class Episode {
    final Budget budget;
    final int tokens; // the budget's balance when the episode started
    final long startNanos;
    long length = -TICK;
    long nextAdvice; // the length at which the owner is next advised to move; initially 0
    boolean isOvertaken; // whether a request sent during this episode has confirmed a quorum

    Episode(Budget budget, long startNanos) {
      this.budget = budget;
      this.tokens = budget.tokens();
      this.startNanos = startNanos;
    }

    long failoverDelay() {
      return FailoverLimits.streamBackoff(1 - tokens);
    }

    boolean tryAdvise() {
      boolean isDue = length >= nextAdvice;
      if (isDue) {
        nextAdvice = length + Limits.REPEAT;
        pay();
      }
      return isDue;
    }

    /**
     * Charges one failover to the budget, unless the balance has already dropped during this
     * episode. Streams that are affected at the same time are therefore charged only once.
     */
    void pay() {
      if (budget.tokens() >= tokens && 1 - budget.tokens() < FailoverLimits.MAX_STREAM_DOUBLINGS) {
        budget.spend(1);
      }
    }
  }

  private final Scheduler scheduler;
  private final MonitoredBalancer balancer;
  private final Budget failovers;
  private final Budget failoversBehindL7;
  private Map<AttemptStream, Episode> episodes = new LinkedHashMap<>();

  StreamFailover(Scheduler scheduler, MonitoredBalancer balancer) {
    this.scheduler = scheduler;
    this.balancer = balancer;
    this.failovers = new Budget(FailoverLimits.STREAM_FAILOVERS, scheduler::nanoTime);
    this.failoversBehindL7 = new Budget(L7Limits.STREAM_FAILOVERS, scheduler::nanoTime);
  }

  void check(List<ConnectedMember> members) {
    Map<AttemptStream, Episode> earlier = episodes;
    episodes = new LinkedHashMap<>();
    for (ConnectedMember member : members) {
      for (AttemptStream attempt : member.connection().attempts()) {
        MonitoredStream stream = attempt.attempt().monitoredStream();
        if (stream != null && member.connection().isReady()) {
          check(member, attempt, stream, earlier.get(attempt));
        } else if (stream != null && member.connection().keepsWatches()) {
          updateStaleness(member, attempt, stream); // the connection itself urges the failover
          if (isCorrupt(member.connection().member(), members)) {
            attempt.leave(CORRUPT);
          }
        }
      }
    }
  }

  private void check(
      ConnectedMember member,
      AttemptStream attempt,
      MonitoredStream stream,
      @Nullable Episode earlier) {
    MemberHealth health = member.health();
    boolean isStuck =
        health.balancesStreams()
            && member.connection().isFree()
            && isStuck(member, attempt, stream);
    updateStaleness(member, attempt, stream);
    if (health.verdict() == MemberVerdict.CORRUPT && !stream.isRenewal() && hasHealthyVoter()) {
      attempt.leave(CORRUPT); // the owner cannot choose to stay, and no budget is charged
      health.clock().start();
      return;
    }
    if (!isStuck && !RoutingRules.isOvertaken(health.verdict())) {
      if (earlier != null
          && !health.isL7LoadBalancer()
          && 2 * (earlier.length + TICK) >= earlier.failoverDelay()) {
        earlier.pay(); // the stall almost caused a failover, so lengthen the next delay
      }
      return;
    }
    Episode episode =
        earlier != null
            ? earlier
            : new Episode(isStuck ? failoversBehindL7 : failovers, scheduler.nanoTime());
    episodes.put(attempt, episode);
    episode.length += TICK;
    boolean mustFailOver =
        episode.length >= episode.failoverDelay() && mustFailOver(member, stream);
    if (mustFailOver || (isStuck && isMisdirected(member, episode))) {
      Status why =
          mustFailOver
              ? Status.UNAVAILABLE.withDescription(
                  "moved away from the member: " + health.reason(health.verdict()))
              : MISDIRECTED;
      if (episode.tryAdvise()) {
        stream.adviseFailover(() -> failOverIfStillNeeded(member, attempt, why));
      }
      if (health.wants(WantedAction.GIVE_UP_WATCHES)
          || (isStuck && episode.length >= FailoverLimits.STRANDED_WATCH)) {
        attempt.evict(why);
      } else if (health.wants(WantedAction.EVICT_STREAMS)
          || (isStuck && episode.length >= FailoverLimits.HUNG_STREAM)) {
        attempt.evictUnlessStranded(why);
      }
    }
  }

  private static void updateStaleness(
      ConnectedMember member, AttemptStream attempt, MonitoredStream stream) {
    if (stream.readableKey() != null) { // the stream carries a watch
      updateFreshness(member, attempt, stream);
    }
    stream.setStale(member.health().wants(WantedAction.MARK_STALE) || stream.progress().isStale());
  }

  /** Returns whether any connection to this member has the verdict {@code CORRUPT}. */
  private static boolean isCorrupt(MemberKey member, List<ConnectedMember> connections) {
    return connections.stream()
        .anyMatch(
            each ->
                each.connection().member().equals(member)
                    && each.health().verdict() == MemberVerdict.CORRUPT);
  }

  private boolean hasHealthyVoter() {
    return balancer.targets().get().verdicts(RequiredMember.VOTERS).stream()
        .anyMatch(RoutingRules::isHealthy);
  }

  private static void updateFreshness(
      ConnectedMember member, AttemptStream attempt, MonitoredStream stream) {
    MemberHealth health = member.health();
    StreamFreshness freshness = stream.freshness();
    long latest = member.sender().latestRevision();
    health.revisionShownAt().ifPresent(time -> freshness.revisionShown(time, latest));
    long now = health.clock().nanoTime();
    if (attempt.hasIncompleteMessage()) {
      freshness.eventsReceived(/* revision= */ 0, now);
    }
    OptionalLong confirmedAt = stream.confirmedAt(health);
    if (member.connection().isNetworkBusy()) {
      freshness.networkIsBusy(confirmedAt, now);
    }
    if (!freshness.tick(confirmedAt, latest, now)) {
      health.clock().start(); // tick again, to notice when the stream has become idle
    }
    if (freshness.wantsRevision(confirmedAt)) {
      member
          .sender()
          .readRevision(found -> freshness.revisionShown(confirmedAt.getAsLong(), found));
    }
  }

  /**
   * Evicts the stream if the reason for the failover still holds. The stream's owner may have
   * waited for a while before calling this, and the member may have recovered meanwhile. Called on
   * any thread.
   */
  private static void failOverIfStillNeeded(
      ConnectedMember member, AttemptStream attempt, Status why) {
    if (member.health().isL7LoadBalancer() || RoutingRules.isOvertaken(member.health().verdict())) {
      member.sender().advanceLoadBalancer();
      attempt.attempt().evict(why);
    }
  }

  /**
   * Returns whether the stream must fail over because of its member's verdict. A renewal stream
   * stays at the leader, because any other member would only forward the renewals to the leader,
   * one at a time.
   */
  private boolean mustFailOver(ConnectedMember member, MonitoredStream stream) {
    long leader = balancer.leaderId().getAsLong();
    boolean isLeader = leader != 0 && leader == member.connection().member().memberId();
    return member.health().wants(WantedAction.FAIL_OVER_STREAMS)
        && !(stream.isRenewal() && isLeader)
        && RoutingRules.mustFailOver(
            Traffic.STREAM,
            member.health().verdict(),
            balancer.targets().get().verdicts(RequiredMember.VOTERS));
  }

  /**
   * Advances the progress tracking of a stream behind an L7 load balancer by one tick, and returns
   * whether the stream is stuck. The stream gets twice as much time unless probes have shown that a
   * member is faulty.
   */
  private static boolean isStuck(
      ConnectedMember member, AttemptStream attempt, MonitoredStream stream) {
    MemberHealth health = member.health();
    StreamProgress progress = stream.progress();
    long stuckFor = attempt.openFor();
    if (!stream.isRenewal() && progress.hasBegun()) {
      progress.tick(member.sender().latestRevision(), stream.canRequestProgress());
      if (progress.isRequestDue()) {
        stream.requestProgress();
      }
      stuckFor = progress.stuckFor();
    }
    return stuckFor > (health.hasFaultyMember() ? 1 : 2) * health.limits().lateBehindL7()
        && !member.connection().isReceiving();
  }

  /**
   * Returns whether the L7 load balancer has sent a stuck stream to a faulty member. The evidence
   * is that a later probe has been answered. After that response, the stream gets one more tick,
   * because members answer in any order after a stall.
   */
  private static boolean isMisdirected(ConnectedMember member, Episode episode) {
    boolean wasOvertaken = episode.isOvertaken;
    episode.isOvertaken = member.health().isCurrentAt(episode.startNanos);
    if (!episode.isOvertaken) {
      member.quorum().lookForFault();
    }
    return wasOvertaken
        && (episode.length >= episode.failoverDelay() || member.quorum().isFaultShown());
  }
}
