package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.HedgeBudget;
import dev.rondo.etcd.balancer.latency.LatencyComparison;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.RecentReads;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the verdicts about the members up to date for one {@link ReadPath}. It runs a {@link
 * LatencyComparison} when reads raise a doubt, and again and again while a member is slow. Equal
 * members get no probes.
 *
 * <p>Runs in gRPC's synchronization context. Its pauses are random, so that clients do not act in
 * step with each other, or with the period of a throttled member.
 */
final class SlowMemberDetector {
  private static final Duration ROUND = Duration.ofMillis(25);

  /** If even the quickest member takes longer, probes measure queues rather than distances. */
  private static final Duration QUEUED = Duration.ofMillis(50);

  /** The pause after a comparison, in which reads cannot start another. */
  private static final Duration REST = Duration.ofMillis(300);

  /** That pause after false alarms have overdrawn the budget, at least. */
  private static final Duration OVERDRAWN_REST = Duration.ofSeconds(3);

  private static final Duration MAX_OVERDRAWN_REST = Duration.ofSeconds(20);
  private static final Duration REST_PER_PROBE = Duration.ofMillis(200);

  /** A verdict is checked after as much time as it is old, within these limits. */
  private static final Duration FIRST_RECHECK = Duration.ofMillis(100);

  private static final Duration RECHECK = Duration.ofMillis(750);

  /** A verdict that does not last this long was a false alarm, for which the budget pays. */
  private static final Duration BRIEF = Duration.ofSeconds(1);

  /** Fewer reads than this are not worth frequent probes. */
  private static final int FEW_READS = 20;

  private final ReadPath path;
  private final ContextTimers timers;
  private final Scheduler scheduler;
  private final RecentReads reads = new RecentReads();
  private final HedgeBudget budget = new HedgeBudget(reads::count);
  private final Consumer<EndpointConnection> probe;
  private final Runnable onVerdicts;
  private List<EndpointConnection> connections = List.of();
  private List<MemberLatency> members = List.of(); // of the connections
  private @Nullable LatencyComparison comparison; // null between two
  private @Nullable Timer next; // round or recheck
  private int probes; // since all members were in turn, or one has returned
  private boolean isCausedByReads; // the current comparison
  private Duration overdrawnRest = OVERDRAWN_REST;
  private boolean hasNewMember;
  private long roundStart;
  private long changedAt;
  private long comparedAt;
  private long readsAtComparison;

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
    this.changedAt = scheduler.nanoTime();
    this.comparedAt = changedAt - REST.toNanos();
  }

  RecentReads reads() {
    return reads;
  }

  HedgeBudget budget() {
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
    LatencyComparison.forgetSharedStalls(members);
    boolean isInDoubt =
        isReadLate
            || (hasNewMember && isAnyDistant && reads.count() > readsAtComparison)
            || LatencyComparison.isSuggestedByReads(members);
    Duration rest = budget.isOverdrawn() ? overdrawnRest : REST;
    if (isInDoubt && comparison == null && scheduler.since(comparedAt).compareTo(rest) >= 0) {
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
    if (members.size() > 1 && canWait(SharedDelay.of(connections))) {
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
        probes++;
        connection.health().expectResponse();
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
    if (!isAnswered && canWait(scheduler.since(roundStart))) {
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
    boolean hasReturn = !areSlow.containsAll(wereSlow);
    boolean isFalseAlarm =
        hasReturn
            ? scheduler.since(changedAt).compareTo(BRIEF) < 0
            : areSlow.isEmpty() && isCausedByReads;
    if (isFalseAlarm) {
      budget.spend(probes);
      overdrawnRest = restAfterFalseAlarm();
    }
    if (hasReturn || areSlow.isEmpty()) {
      probes = 0;
    }
    if (!areSlow.equals(wereSlow)) {
      changedAt = scheduler.nanoTime();
    }
    end();
    if (hasReturn && !budget.isOverdrawn()) {
      compare(); // the others may be slow beside the member that has returned
    }
  }

  /** Many probes need a long rest, or those of many clients would cause the next queue. */
  private Duration restAfterFalseAlarm() {
    Duration rest = Collections.max(List.of(OVERDRAWN_REST, REST_PER_PROBE.multipliedBy(probes)));
    return Collections.min(List.of(rest, MAX_OVERDRAWN_REST));
  }

  /** With few reads no verdict is urgent, and a fleet must not queue behind its probes. */
  private boolean canWait(Duration quickest) {
    return reads.count() < FEW_READS && quickest.compareTo(QUEUED) > 0;
  }

  /** Reads ask for another comparison by themselves, but watches do not. */
  private void postpone() {
    end();
    if (path == ReadPath.LOCAL && !hasSlowMember()) {
      Duration age = scheduler.since(changedAt);
      next =
          timers.schedule(
              this::compare,
              about(Collections.min(List.of(age, HealthMonitor.KEEP_WARM_INTERVAL))));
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
    comparedAt = scheduler.nanoTime();
    readsAtComparison = reads.count();
    if (hasSlowMember()) {
      scheduleRecheck();
    }
  }

  private void scheduleRecheck() {
    Duration age = Collections.max(List.of(FIRST_RECHECK, scheduler.since(changedAt)));
    Duration pause = budget.isOverdrawn() ? RECHECK : Collections.min(List.of(age, RECHECK));
    next = timers.schedule(this::recheck, about(pause));
  }

  /** With few reads, the pauses go on growing with the age of the verdict. */
  private void recheck() {
    long pause = Math.min(comparedAt - changedAt, HealthMonitor.KEEP_WARM_INTERVAL.toNanos());
    if (reads.count() - readsAtComparison >= FEW_READS
        || scheduler.nanoTime() - comparedAt >= pause) {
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
