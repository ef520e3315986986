package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.RecentReads;
import dev.rondo.etcd.balancer.limits.Budget;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a {@link SlowMemberDetector} compares the members again. The pauses grow with the
 * age of the verdicts, after false alarms, and while the client makes few reads.
 *
 * <p>Used in gRPC's synchronization context.
 */
final class ComparisonSchedule {
  /** If even the quickest member takes longer, probes measure queues rather than distances. */
  private static final Duration QUEUED = Duration.ofMillis(50);

  /** The pause after a comparison, in which reads cannot start another. */
  private static final Duration REST = Duration.ofMillis(300);

  /** That pause after false alarms have overdrawn the budget, at least. */
  private static final Duration OVERDRAWN_REST = Duration.ofSeconds(3);

  private static final Duration MAX_OVERDRAWN_REST = Duration.ofSeconds(20);

  /** Many probes need a long rest, or those of many clients would cause the next queue. */
  private static final Duration REST_PER_PROBE = Duration.ofMillis(200);

  /** A verdict is checked after as much time as it is old, within these limits. */
  private static final Duration FIRST_RECHECK = Duration.ofMillis(100);

  private static final Duration RECHECK = Duration.ofMillis(750);

  /** A verdict that does not last this long was a false alarm, for which the budget pays. */
  private static final Duration BRIEF = Duration.ofSeconds(1);

  /** Fewer reads than this are not worth frequent probes. */
  private static final int FEW_READS = 20;

  private final Scheduler scheduler;
  private final RecentReads reads;
  private final Budget budget;

  private int probes; // since all members were in turn, or one has returned
  private Duration overdrawnRest = OVERDRAWN_REST;
  private long changedAt; // the verdicts
  private long comparedAt;
  private long readsAtComparison;

  ComparisonSchedule(Scheduler scheduler, RecentReads reads, Budget budget) {
    this.scheduler = scheduler;
    this.reads = reads;
    this.budget = budget;
    this.changedAt = scheduler.nanoTime();
    this.comparedAt = changedAt - REST.toNanos();
  }

  void probeSent() {
    probes++;
  }

  /** Records the verdicts of a comparison, and charges the budget for a false alarm. */
  void concluded(
      List<MemberLatency> wereSlow, List<MemberLatency> areSlow, boolean isCausedByReads) {
    boolean hasReturn = !areSlow.containsAll(wereSlow);
    boolean isFalseAlarm =
        hasReturn
            ? scheduler.since(changedAt).compareTo(BRIEF) < 0
            : areSlow.isEmpty() && isCausedByReads;
    if (isFalseAlarm) {
      budget.spend(probes);
      overdrawnRest =
          Durations.clamp(REST_PER_PROBE.multipliedBy(probes), OVERDRAWN_REST, MAX_OVERDRAWN_REST);
    }
    if (hasReturn || areSlow.isEmpty()) {
      probes = 0;
    }
    if (!areSlow.equals(wereSlow)) {
      changedAt = scheduler.nanoTime();
    }
  }

  /** Records the end of a comparison, with or without verdicts. */
  void comparisonEnded() {
    comparedAt = scheduler.nanoTime();
    readsAtComparison = reads.count();
  }

  long readsSinceComparison() {
    return reads.count() - readsAtComparison;
  }

  /** Returns whether it is too early for reads to start another comparison. */
  boolean isResting() {
    return scheduler.since(comparedAt).compareTo(budget.tokens() < 0 ? overdrawnRest : REST) < 0;
  }

  /** With few reads no verdict is urgent, and a fleet must not queue behind its probes. */
  boolean canWait(Duration quickest) {
    return reads.count() < FEW_READS && quickest.compareTo(QUEUED) > 0;
  }

  /** Returns the time after which {@link #isRecheckDue} should be asked while a member is slow. */
  Duration recheckPause() {
    return budget.tokens() < 0
        ? RECHECK
        : Durations.clamp(scheduler.since(changedAt), FIRST_RECHECK, RECHECK);
  }

  boolean isRecheckDue() {
    return readsSinceComparison() >= FEW_READS
        || scheduler.since(comparedAt).compareTo(idlePause()) >= 0;
  }

  /** Returns the pause of a client with few reads: the age of the verdicts at their last check. */
  Duration idlePause() {
    return Durations.clamp(
        Duration.ofNanos(comparedAt - changedAt), Duration.ZERO, HealthMonitor.KEEP_WARM_INTERVAL);
  }
}
