package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.LatencyComparison;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import dev.rondo.etcd.balancer.limits.Limits.SlowLimits;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the verdicts about the members up to date for one {@link ReadPath}. It runs a {@link
 * LatencyComparison} when reads raise a doubt, and at doubling intervals while a member is slow.
 * Equal members get no probes.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #readCompleted}. Its timers are
 * random, so that clients do not act in step with each other, or with the period of a throttled
 * member.
 */
final class SlowMemberDetector {
  private final ReadPath path;
  private final ContextTimers timers;
  private final Scheduler scheduler;
  private final AtomicLong reads = new AtomicLong();
  private final Budget budget = new Budget(MoveLimits.HEDGES, reads::get);
  private final BiConsumer<EndpointConnection, ReadPath> probe;
  private final Runnable onVerdicts;
  private List<EndpointConnection> connections = List.of();
  private List<MemberLatency> members = List.of(); // of the connections
  private List<MemberLatency> slow = List.of(); // among the members
  private @Nullable LatencyComparison comparison; // null between two
  private @Nullable Timer next; // round or recheck
  private boolean isCausedByReads; // the current comparison
  private boolean hasNewMember; // since the last comparison
  private int probes; // since all members were in turn, or one has returned
  private long pause = SlowLimits.ROUND; // before the next comparison that needs no reads
  private long overdrawnRest; // after the latest false alarm
  private long comparedAt;
  private long changedAt; // the verdicts

  /**
   * Creates a detector without members.
   *
   * @param probe sends a probe along the path
   * @param onVerdicts runs when verdicts may have changed
   */
  SlowMemberDetector(
      ReadPath path,
      ContextTimers timers,
      BiConsumer<EndpointConnection, ReadPath> probe,
      Runnable onVerdicts) {
    this.path = path;
    this.timers = timers;
    this.scheduler = timers.scheduler();
    this.probe = probe;
    this.onVerdicts = onVerdicts;
    this.comparedAt = scheduler.nanoTime() - SlowLimits.REST;
    budget.spend(budget.tokens()); // reads have to earn it first
  }

  void readCompleted() {
    reads.incrementAndGet();
  }

  /**
   * Returns when a read is late. The best member decides, because stalls are usual for a slow one.
   */
  long lateAfter() {
    long best = Long.MAX_VALUE;
    for (MemberLatency member : members) {
      best = member.isSlow() ? best : Math.min(best, member.lateAfter());
    }
    return best;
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
    slow = members.stream().filter(MemberLatency::isSlow).toList();
    Timer.stop(next);
    // For watches, the distance must be known without any read.
    if (comparison != null || !slow.isEmpty() || (hasNewMember && path == ReadPath.LOCAL)) {
      comparison = null;
      pause = SlowLimits.ROUND;
      compareLater();
    }
  }

  /** Starts a comparison if reads raise a doubt, or if many have avoided a slow member. */
  void check(boolean isReadLate) {
    if (comparison != null) {
      return;
    }
    long rested = scheduler.nanoTime() - comparedAt;
    boolean isInDoubt =
        rested >= (budget.tokens() < 0 ? overdrawnRest : SlowLimits.REST)
            && (isReadLate
                || needsFirstComparison()
                || LatencyComparison.isSuggestedByReads(members));
    boolean isRecheckDue =
        rested >= SlowLimits.RECHECK
            && !slow.isEmpty()
            && members.stream().mapToLong(MemberLatency::newReads).sum() >= SlowLimits.FEW_READS;
    if (isInDoubt || isRecheckDue) {
      compare();
      isCausedByReads = true;
    }
  }

  /** A member that is far from this client is likely to be slow for linearizable reads too. */
  private boolean needsFirstComparison() {
    return hasNewMember
        && reads.get() > 0
        && connections.stream().anyMatch(each -> each.health().isSlow(ReadPath.LOCAL));
  }

  /** Returns whether the member has just let a probe wait, while another one has answered. */
  boolean hasStalled(EndpointConnection connection) {
    return comparison != null
        && comparison.hasStalled(connection.health().latency(path), scheduler.nanoTime());
  }

  private void compare() {
    hasNewMember = false;
    if (members.size() < 2) {
      return;
    }
    if (connections.stream().allMatch(each -> canWait(each.health().responseTime()))) {
      postpone();
    } else {
      comparison = new LatencyComparison(members);
      isCausedByReads = false;
      startRound(comparison);
    }
  }

  /** With few reads no verdict is urgent, and a fleet must not queue behind its probes. */
  private boolean canWait(long probeTime) {
    return reads.get() < SlowLimits.FEW_READS && probeTime > SlowLimits.QUEUED;
  }

  private void startRound(LatencyComparison running) {
    for (EndpointConnection connection : connections) {
      if (!connection.health().latency(path).latestProbe().isInFlight()) {
        probes++;
        probe.accept(connection, path);
      }
    }
    running.addRound();
    long start = scheduler.nanoTime();
    schedule(() -> endRound(running, start), SlowLimits.ROUND);
  }

  private void endRound(LatencyComparison running, long start) {
    List<TimedProbe> latest = members.stream().map(MemberLatency::latestProbe).toList();
    boolean isAnswered = latest.stream().anyMatch(TimedProbe::isAnswered);
    if (!isAnswered && canWait(scheduler.nanoTime() - start)) {
      postpone();
    } else if (!isAnswered && latest.stream().anyMatch(TimedProbe::isInFlight)) {
      schedule(() -> endRound(running, start), SlowLimits.ROUND); // no member is ahead yet
    } else if (!isAnswered || connections.stream().anyMatch(EndpointConnection::isTransferring)) {
      end(); // the probes have failed, or queued behind a large message of this client
    } else {
      judge(running);
    }
  }

  private void judge(LatencyComparison running) {
    List<MemberLatency> wereSlow = slow;
    boolean isOpen = running.judge(scheduler.nanoTime());
    slow = members.stream().filter(MemberLatency::isSlow).toList();
    if (!slow.equals(wereSlow)) {
      verdictsChanged(/* hasReturn= */ !slow.containsAll(wereSlow));
    } else if (isOpen) {
      startRound(running);
    } else {
      if (wereSlow.isEmpty()) {
        settleProbes(/* isFalseAlarm= */ isCausedByReads);
      }
      end();
    }
  }

  private void verdictsChanged(boolean hasReturn) {
    onVerdicts.run();
    if (hasReturn) {
      settleProbes(/* isFalseAlarm= */ scheduler.nanoTime() - changedAt < SlowLimits.RECHECK);
    }
    changedAt = scheduler.nanoTime();
    pause = budget.tokens() < 0 ? SlowLimits.RECHECK : Limits.PROMPT;
    end();
    if (hasReturn && budget.tokens() >= 0) {
      compare(); // the others may be slow beside the member that has returned
    }
  }

  /** Probes that have found a slow member are free. The budget pays for the others. */
  private void settleProbes(boolean isFalseAlarm) {
    if (isFalseAlarm) {
      budget.spend(probes);
      overdrawnRest = SlowLimits.overdrawnRest(probes);
    }
    probes = 0;
  }

  /** Reads ask for another comparison by themselves, but watches do not. */
  private void postpone() {
    end();
    if (path == ReadPath.LOCAL && slow.isEmpty()) {
      compareLater();
    }
  }

  private void end() {
    comparison = null;
    comparedAt = scheduler.nanoTime();
    if (!slow.isEmpty()) {
      compareLater();
    }
  }

  private void compareLater() {
    schedule(this::compare, pause);
    pause = Math.min(2 * pause, Limits.IDLE);
  }

  /** Sets the next step, after a random time between a half and one and a half of {@code mean}. */
  private void schedule(Runnable step, long mean) {
    Timer.stop(next);
    next = timers.schedule(step, (long) (mean * (0.5 + scheduler.random().nextDouble())));
  }
}
