package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.BalancedRequests;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Has streams reopened over a connection to a balancer of requests, which gives them to another
 * member. A stream is stuck if its first request or a renewal is not answered, or if it does not
 * reach the revision of other responses. It moves once a later probe has been answered.
 *
 * <p>The next stream may meet the same member, so some moves follow each other quickly. After
 * those, the wait doubles with each, unless probes show a faulty member.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class StuckStreamMover {
  private static final int QUICK_MOVES = 10;
  private static final int MAX_DOUBLINGS = 8;

  /** One move is forgotten in this time. */
  private static final int CALM_TICKS = LivenessSettings.ticks(Duration.ofSeconds(20));

  private static final int PROBE_TICKS = LivenessSettings.ticks(Duration.ofMillis(200));
  private static final int SECOND_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));

  private static final Status STUCK =
      Status.UNAVAILABLE.withDescription(
          "the load balancer has chosen a member that is behind, while others respond");

  /** The time in which a stream is stuck for longer than it may be. */
  private static final class Episode {
    final int start;
    final MoveAdvice advice = new MoveAdvice();
    boolean isOvertaken; // by a probe
    int seenAt;

    Episode(int start) {
      this.start = start;
    }
  }

  private final Map<AttemptStream, Episode> episodes = new HashMap<>();
  private int moves;
  private int calmSince;

  void check(MonitoredConnection member, BalancedRequests balanced, int tick) {
    episodes.values().removeIf(episode -> episode.seenAt < tick - 1);
    if (tick - calmSince >= CALM_TICKS) {
      moves = Math.max(0, moves - 1);
      calmSince = tick;
    }
    if (balanced.isProxy() || !member.connection().isFree()) {
      return;
    }
    int late = member.health().liveness().within(balanced.lateAfter(), 2);
    int doublings = Math.min(Math.max(0, moves - QUICK_MOVES), MAX_DOUBLINGS);
    int limit = balanced.hasFaultyMember() ? late : (2 * late) << doublings;
    for (AttemptStream attempt : member.connection().attempts()) {
      MonitoredStream stream = attempt.attempt().monitoredStream();
      int stuck = stream == null ? -1 : stuckTicks(member, balanced, attempt, stream, tick);
      if (stream == null || stuck <= late || member.connection().isReceiving()) {
        continue;
      }
      if (stuck > limit) {
        move(member, attempt, stream, tick);
      } else if (doublings > 0 && tick % PROBE_TICKS == 0) {
        member.prober().quorum();
      }
    }
  }

  /** Returns for how many ticks a stream has been stuck; -1 if it is not. */
  private static int stuckTicks(
      MonitoredConnection member,
      BalancedRequests balanced,
      AttemptStream attempt,
      MonitoredStream stream,
      int tick) {
    StreamProgress progress = stream.progress();
    if (stream.isRenewal() || !progress.hasBegun()) {
      AttemptStream.OpenRequest open = attempt.openRequest();
      return open == null ? -1 : tick - open.tick();
    }
    progress.tick(
        tick,
        member.prober().latestRevision(),
        balanced.withRevision(member.freshness().settledAt()));
    if (!stream.canRequestProgress()) {
      progress.stopComparing();
      return -1;
    }
    int behind = progress.behindTicks(tick);
    if (behind > 0 && (Integer.bitCount(behind) == 1 || behind % SECOND_TICKS == 0)) {
      stream.requestProgress(); // a healthy member may be a moment behind the first time
    }
    return progress.stuckTicks(tick);
  }

  private void move(
      MonitoredConnection member, AttemptStream attempt, MonitoredStream stream, int tick) {
    Episode episode = episodes.computeIfAbsent(attempt, absent -> new Episode(tick));
    episode.seenAt = tick;
    if (!episode.isOvertaken) {
      awaitProbe(member, episode, tick);
      return;
    }
    moves += episode.advice.wasGiven() ? 0 : 1;
    calmSince = tick;
    Runnable move =
        () -> {
          member.prober().skipTurns();
          attempt.attempt().evict(STUCK);
        };
    episode.advice.give(attempt, stream, tick, move);
    MoveAdvice.enforce(attempt, tick - episode.start, STUCK);
  }

  /** The stream gets one more tick, because members answer in any order after a stall. */
  private static void awaitProbe(MonitoredConnection member, Episode episode, int tick) {
    if (member.health().quorum().successfulProbeStart() >= episode.start) {
      episode.isOvertaken = true;
    } else if (tick - episode.start < SECOND_TICKS
        || tick % PROBE_TICKS == 0) { // an election takes a while
      member.prober().quorum();
    }
  }
}
