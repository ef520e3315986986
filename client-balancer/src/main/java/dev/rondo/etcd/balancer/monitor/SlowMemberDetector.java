package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.LatencyComparison;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.RecentReads;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the verdicts about the members up to date for one {@link ReadPath}. It runs a {@link
 * LatencyComparison} when reads raise a doubt, and again and again while a member is slow. Equal
 * members get no probes.
 *
 * <p>Runs in gRPC's synchronization context. The {@link ComparisonSchedule} says when to compare.
 * All pauses are random, so that clients do not act in step with each other, or with the period of
 * a throttled member.
 */
final class SlowMemberDetector {
  private static final Duration ROUND = Duration.ofMillis(25);

  private final ReadPath path;
  private final ContextTimers timers;
  private final Scheduler scheduler;
  private final RecentReads reads = new RecentReads();
  private final Budget budget = new Budget(MoveLimits.HEDGES, reads::count);
  private final ComparisonSchedule schedule;
  private final Consumer<EndpointConnection> probe;
  private final Runnable onVerdicts;
  private List<EndpointConnection> connections = List.of();
  private List<MemberLatency> members = List.of(); // of the connections
  private @Nullable LatencyComparison comparison; // null between two
  private @Nullable Timer next; // round or recheck
  private boolean isCausedByReads; // the current comparison
  private boolean hasNewMember;
  private long roundStart;

  /**
   * Creates a detector without members.
   *
   * @param probe sends a probe along the path
   * @param onVerdicts runs when verdicts may have changed
   */
  SlowMemberDetector(
      ReadPath path,
      ContextTimers timers,
      Consumer<EndpointConnection> probe,
      Runnable onVerdicts) {
    this.path = path;
    this.timers = timers;
    this.scheduler = timers.scheduler();
    this.probe = probe;
    this.onVerdicts = onVerdicts;
    this.schedule = new ComparisonSchedule(scheduler, reads, budget);
    budget.spend(budget.tokens()); // reads have to earn it first
  }

  RecentReads reads() {
    return reads;
  }

  Budget budget() {
    return budget;
  }

  List<EndpointConnection> connections() {
    return connections;
  }

  /** Sets the connections that serve reads on this path. */
  void update(List<EndpointConnection> serving) {
    if (serving.equals(connections)) {
      return;
    }
    hasNewMember |= !connections.containsAll(serving);
    connections.stream()
        .filter(connection -> !serving.contains(connection))
        .forEach(gone -> gone.health().latency(path).markQuick());
    connections = serving;
    members = serving.stream().map(connection -> connection.health().latency(path)).toList();
    if (members.stream().allMatch(MemberLatency::isSlow)) {
      members.stream()
          .min(Comparator.comparing(member -> member.slowBy().orElseThrow()))
          .ifPresent(MemberLatency::markQuick);
    }
    boolean isDue =
        comparison != null || hasSlowMember() || (hasNewMember && path == ReadPath.LOCAL);
    stop();
    if (isDue) { // for watches, the distance must be known without any read
      next = timers.schedule(this::compare, about(ROUND));
    }
  }

  /**
   * Starts a comparison if recent reads suggest it.
   *
   * @param isReadLate whether a read in flight is late
   * @param isAnyDistant whether a member is slow on the local path
   */
  void check(boolean isReadLate, boolean isAnyDistant) {

    boolean isInDoubt =
        isReadLate
            || (hasNewMember && isAnyDistant && schedule.readsSinceComparison() > 0)
            || LatencyComparison.isSuggestedByReads(members);
    if (isInDoubt && comparison == null && !schedule.isResting()) {
      compare();
      isCausedByReads = true;
    }
  }

  boolean hasSlowMember() {
    return members.stream().anyMatch(MemberLatency::isSlow);
  }

  /** Returns whether the member has just let a probe wait, while another one has answered. */
  boolean hasStalled(EndpointConnection connection) {
    return comparison != null
        && comparison.hasStalled(connection.health().latency(path), scheduler.nanoTime());
  }

  /** Ends the comparison in progress, and schedules no other. */
  void stop() {
    Timer.stop(next);
    comparison = null;
  }

  private void compare() {
    stop();
    hasNewMember = false;
    if (members.size() > 1
        && schedule.canWait(
            Duration.ofNanos(
                connections.stream()
                    .mapToLong(each -> each.health().responseTime())
                    .min()
                    .orElseThrow()))) {
      postpone();
    } else if (members.size() > 1) {
      comparison = new LatencyComparison(members);
      isCausedByReads = false;
      startRound(comparison);
    }
  }

  private void startRound(LatencyComparison running) {
    for (EndpointConnection connection : connections) {
      if (!connection.health().latency(path).isProbeInFlight()) {
        schedule.probeSent();

        probe.accept(connection);
      }
    }
    roundStart = scheduler.nanoTime();
    running.addRound();
    awaitRound(running);
  }

  private void awaitRound(LatencyComparison running) {
    next = timers.schedule(() -> endRound(running), about(ROUND));
  }

  private void endRound(LatencyComparison running) {
    boolean isAnswered = running.isRoundAnswered();
    if (!isAnswered && schedule.canWait(scheduler.since(roundStart))) {
      postpone();
    } else if (!isAnswered && members.stream().anyMatch(MemberLatency::isProbeInFlight)) {
      awaitRound(running);
    } else if (!isAnswered || isDisturbed()) {
      end();
    } else if (running.needsRound(scheduler.nanoTime())) {
      startRound(running);
    } else {
      conclude(running);
    }
  }

  private void conclude(LatencyComparison complete) {
    List<MemberLatency> wereSlow = slowMembers();
    complete.conclude(scheduler.nanoTime());
    onVerdicts.run();
    List<MemberLatency> areSlow = slowMembers();
    schedule.concluded(wereSlow, areSlow, isCausedByReads);
    end();
    if (!areSlow.containsAll(wereSlow) && budget.tokens() >= 0) {
      compare(); // the others may be slow beside the member that has returned
    }
  }

  /** Reads ask for another comparison by themselves, but watches do not. */
  private void postpone() {
    end();
    if (path == ReadPath.LOCAL && !hasSlowMember()) {
      next = timers.schedule(this::compare, about(schedule.idlePause()));
    }
  }

  /** Returns whether probes queue behind a large message of this client. */
  private boolean isDisturbed() {
    return connections.stream().anyMatch(EndpointConnection::isTransferring);
  }

  private List<MemberLatency> slowMembers() {
    return members.stream().filter(MemberLatency::isSlow).toList();
  }

  private void end() {
    comparison = null;
    schedule.comparisonEnded();
    if (hasSlowMember()) {
      scheduleRecheck();
    }
  }

  private void scheduleRecheck() {
    next = timers.schedule(this::recheck, about(schedule.recheckPause()));
  }

  private void recheck() {
    if (schedule.isRecheckDue()) {
      compare();
    } else {
      scheduleRecheck();
    }
  }

  /** Returns a random time between a half and one and a half of {@code mean}. */
  private Duration about(Duration mean) {
    return Duration.ofNanos((long) (mean.toNanos() * (0.5 + scheduler.random().nextDouble())));
  }
}
