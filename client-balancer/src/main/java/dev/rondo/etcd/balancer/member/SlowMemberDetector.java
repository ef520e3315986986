package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.LatencyComparison;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.Limits.SlowLimits;
import dev.rondo.etcd.balancer.health.MemberLatency;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TimedProbe;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members are slow on one {@link ReadPath}. It runs a {@link LatencyComparison},
 * which probes all members in rounds, when reads suggest that a member is slow. While a member is
 * slow, it repeats the comparison at doubling intervals. As long as the members are equally fast,
 * it sends no further probes.
 *
 * <p>The intervals are randomized, so that clients do not synchronize with each other, or with the
 * throttling period of a member whose CPU is limited.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #readCompleted}.
 */
final class SlowMemberDetector {
  /** What has happened to the connections since the client started. */
  private enum History {
    NONE_LOST,
    LOST,
    RECONNECTED
  }

  private final ReadPath path;
  private final Scheduler scheduler;
  private final AtomicLong reads = new AtomicLong();
  private final Budget budget = new Budget(FailoverLimits.HEDGES, reads::get);
  private final LongSupplier readsOnAllPaths;
  private final BiConsumer<EndpointConnection, ReadPath> probe;
  private final Runnable onVerdicts;
  private List<EndpointConnection> connections = List.of();
  private List<MemberLatency> members = List.of(); // one for each connection
  private List<MemberLatency> slow = List.of(); // a subset of members
  private @Nullable LatencyComparison comparison; // null unless a comparison is running
  private @Nullable Runnable next; // ends the current round, or starts the next comparison
  private long nextAt;
  private boolean mayBeLate; // whether the next step can wait until the client wakes up anyway
  private boolean isCausedByReads; // whether reads have triggered the current comparison
  private boolean hasNewMember; // whether a member was added since the last comparison
  private History history = History.NONE_LOST;
  private int probes; // sent since no member was slow, or since a slow member last recovered
  private long pause = SlowLimits.ROUND; // delay before the next timer-driven comparison
  private long overdrawnRest; // least time between comparisons while the budget is overdrawn
  private long comparedAt;
  private long changedAt; // when the set of slow members last changed

  /**
   * Creates a detector without members.
   *
   * @param probe sends a probe on the given connection and path
   * @param onVerdicts runs when the set of slow members may have changed
   */
  SlowMemberDetector(
      ReadPath path,
      Scheduler scheduler,
      LongSupplier readsOnAllPaths,
      BiConsumer<EndpointConnection, ReadPath> probe,
      Runnable onVerdicts) {
    this.path = path;
    this.scheduler = scheduler;
    this.readsOnAllPaths = readsOnAllPaths;
    this.probe = probe;
    this.onVerdicts = onVerdicts;
    this.comparedAt = scheduler.nanoTime() - SlowLimits.REST;
    budget.spend(budget.tokens()); // start empty; completed reads fill the budget
  }

  void readCompleted() {
    reads.incrementAndGet();
  }

  long completedReads() {
    return reads.get();
  }

  /**
   * Returns the time, in nanoseconds, after which a read is overdue. This is the shortest threshold
   * among the members that are not slow. A slow member's own threshold would be too long, because
   * stalls are normal for that member.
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
    boolean isAnyNew = !connections.containsAll(serving);
    hasNewMember |= isAnyNew;
    if (history == History.NONE_LOST && !serving.containsAll(connections)) {
      history = History.LOST;
    }
    if (history == History.LOST && isAnyNew) {
      history = History.RECONNECTED;
    }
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
    next = null;
    if (comparison != null || !slow.isEmpty()) {
      comparison = null;
      pause = SlowLimits.ROUND;
      compareLater();
    } else if (lacksDistances()) {
      pause = SlowLimits.ROUND;
      measureDistancesLater();
    }
  }

  private boolean lacksDistances() {
    return hasNewMember && path == ReadPath.LOCAL;
  }

  private void measureDistancesLater() {
    schedule(this::measureDistancesIfUseful, pause);
    mayBeLate = pause == Limits.IDLE;
    pause = Math.min(2 * pause, Limits.IDLE);
  }

  /**
   * Compares a new member's distance with the other members' distances, if the requests so far
   * suggest a difference that matters. Keeps checking at doubling intervals otherwise. After a
   * reconnect, the times on the older connections may be outdated, so they are not used.
   */
  private void measureDistancesIfUseful() {
    // The probes also reveal an L7 load balancer, whose responses come from different members.
    boolean mayBeL7LoadBalancer =
        connections.stream().anyMatch(EndpointConnection::mayBeL7LoadBalancer);
    if (history == History.RECONNECTED || mayBeL7LoadBalancer || seemsAnyMemberDistant()) {
      compare();
    } else {
      measureDistancesLater();
    }
  }

  /**
   * Judges by the shortest response times so far, which cost no extra probes. A small difference
   * may be noise from the client's start, so it counts only if the application reads often, or
   * after about a minute. If all responses have been slow, they show queues instead of distances.
   */
  private boolean seemsAnyMemberDistant() {
    LongSummaryStatistics roundTrips =
        connections.stream()
            .flatMapToLong(each -> each.health().confirmedRoundTrip().stream())
            .summaryStatistics();
    if (roundTrips.getCount() < 2) {
      return false;
    }
    long shortest = roundTrips.getMin();
    long margin =
        isReadingOften() || pause == Limits.IDLE
            ? SlowLimits.distantMargin(shortest)
            : SlowLimits.farMargin(shortest);
    return shortest > SlowLimits.QUEUED || roundTrips.getMax() - shortest > margin;
  }

  private boolean isReadingOften() {
    return readsOnAllPaths.getAsLong() >= SlowLimits.FEW_READS;
  }

  /**
   * Starts a comparison if reads suggest that a member is slow, or if enough reads have avoided a
   * slow member to justify checking whether it has recovered.
   *
   * @return whether the next step has been rescheduled
   */
  boolean check(boolean isReadLate) {
    if (comparison != null) {
      return false;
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
    } else if (lacksDistances() && isReadingOften() && seemsAnyMemberDistant()) {
      compare();
    } else {
      return false;
    }
    return true;
  }

  /**
   * Returns whether a new member should be compared as soon as there are reads. That is the case if
   * any member is far from this client, since a distant member is likely to be slow for
   * linearizable reads too.
   */
  private boolean needsFirstComparison() {
    return hasNewMember
        && reads.get() > 0
        && connections.stream().anyMatch(each -> each.health().isSlow(ReadPath.LOCAL));
  }

  /**
   * Returns whether a probe has stalled at this member in the current comparison, while another
   * member has answered.
   */
  boolean hasStalled(EndpointConnection connection) {
    return comparison != null
        && comparison.hasStalled(connection.health().latency(path), scheduler.nanoTime());
  }

  private void compare() {
    hasNewMember = false;
    next = null;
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

  /**
   * Returns whether the comparison should be postponed because there are few reads and probes are
   * slow. With few reads the result is not urgent, and the probes of a large fleet of clients would
   * only lengthen the queues at the members.
   */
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
      schedule(() -> endRound(running, start), SlowLimits.ROUND); // no member has answered yet
    } else if (!isAnswered || connections.stream().anyMatch(EndpointConnection::isTransferring)) {
      end(); // the probes have failed, or were delayed by a large message of this client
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
      compare(); // other members may be slow compared with the one that has recovered
    }
  }

  /**
   * Charges the probes to the budget if they were caused by a false alarm. Probes that have found a
   * slow member are free.
   */
  private void settleProbes(boolean isFalseAlarm) {
    if (isFalseAlarm) {
      budget.spend(probes);
      overdrawnRest = SlowLimits.overdrawnRest(probes);
    }
    probes = 0;
  }

  /**
   * Ends the comparison without a result. On the local path, schedules another one, because a
   * client that only has watches makes no reads that would trigger it.
   */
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

  /** Schedules the next step after a random delay between 0.5 and 1.5 times {@code mean}. */
  private void schedule(Runnable step, long mean) {
    next = step;
    nextAt = scheduler.nanoTime() + (long) (mean * (0.5 + scheduler.random().nextDouble()));
    mayBeLate = false;
  }

  /** Runs the next step if it is due, and returns how long the {@link ProbeSchedule} may sleep. */
  long stepIfDue() {
    Runnable step = next;
    if (step != null && scheduler.nanoTime() - nextAt >= 0) {
      next = null;
      step.run();
    }
    return next == null || mayBeLate ? ProbeSchedule.NEVER : nextAt - scheduler.nanoTime();
  }
}
