package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.AVERAGED_CALLS;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.MAX_ROUNDS;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.READS_IN_A_ROW;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.ROUNDS;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.distantMargin;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.nearMargin;
import static dev.rondo.etcd.balancer.health.Limits.SlowLimits.stallMargin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Decides which members are slow, based on rounds of identical probes that are sent to all members
 * at the same time. A member is slow if it is distant, meaning that even its fastest response is
 * clearly slower than the best member's, or if at least half of its probes stall, as with CPU
 * throttling. The comparison ends early once further rounds cannot change any verdict.
 *
 * <p>A member that is in the read rotation (not marked as slow) is compared only with the other
 * members in the rotation. A member that is marked as slow gets no load, so as a baseline it would
 * make the members that carry its share look slow.
 *
 * <p>Used in gRPC's synchronization context.
 */
public final class LatencyComparison {
  /**
   * The durations of one member's probes in this comparison. For {@code median} and {@code
   * longest}, a probe in flight counts with the time that it has taken so far.
   *
   * @param shortest the duration of the fastest answered probe, or {@link Long#MAX_VALUE} if no
   *     probe was answered
   */
  private record Times(MemberLatency member, long shortest, long median, long longest) {
    static Times of(MemberLatency member, List<TimedProbe> probes, long now) {
      List<TimedProbe> answered = probes.stream().filter(TimedProbe::isAnswered).toList();
      long[] sorted = probes.stream().mapToLong(probe -> probe.nanos(now)).sorted().toArray();
      long median = sorted[sorted.length / 2];
      return new Times(
          member,
          least(answered, probe -> probe.nanos(now)),
          answered.isEmpty() ? Math.max(median, member.earlierProbeNanos()) : median,
          sorted[sorted.length - 1]);
    }

    boolean hasAnswer() {
      return shortest != Long.MAX_VALUE;
    }

    /**
     * Returns the shortest duration among the probes and the recent reads. On a busy machine, many
     * reads show the network distance more reliably than a few probes.
     */
    long shortestWithReads() {
      return Math.min(shortest, member.latestReads(member.newReads(), 0).getMin());
    }
  }

  private final Map<MemberLatency, List<TimedProbe>> probes = new LinkedHashMap<>();
  private int rounds;

  /** Starts a comparison of these members. Reads that they have completed so far are ignored. */
  public LatencyComparison(List<MemberLatency> members) {
    for (MemberLatency member : members) {
      probes.put(member, new ArrayList<>());
      member.markReadsOld();
    }
  }

  /**
   * Returns whether recent reads justify a comparison. That is the case if a few reads in a row
   * have stalled at one member, or if a long series of reads makes one member look distant.
   */
  public static boolean isSuggestedByReads(List<MemberLatency> members) {
    long steadiest = Long.MAX_VALUE;
    long shortest = Long.MAX_VALUE;
    long slowest = 0;
    long farthest = 0;
    for (MemberLatency member : members) {
      if (!member.isSlow() && member.newReads() >= READS_IN_A_ROW) {
        LongSummaryStatistics few = member.latestReads(READS_IN_A_ROW, 0);
        steadiest = Math.min(steadiest, few.getMax());
        slowest = Math.max(slowest, few.getMin());
      }
      if (!member.isSlow() && member.newReads() >= AVERAGED_CALLS) {
        // The baseline skips the newest reads. When a delay that affects all members ends, one
        // member completes the first fast reads, and would make the others look distant.
        shortest = Math.min(shortest, member.latestReads(AVERAGED_CALLS, READS_IN_A_ROW).getMin());
        farthest = Math.max(farthest, member.latestReads(AVERAGED_CALLS, 0).getMin());
      }
    }
    return slowest - steadiest > stallMargin(steadiest)
        || farthest - shortest > distantMargin(shortest);
  }

  /**
   * Records a new round, in which each member has a probe in flight. If a member has not answered
   * its probe from the previous round, that probe counts again.
   */
  public void addRound() {
    rounds++;
    probes.forEach((member, series) -> series.add(member.latestProbe()));
  }

  /**
   * Returns whether one of the member's probes in this comparison has stalled, while another member
   * has answered.
   */
  public boolean hasStalled(MemberLatency member, long now) {
    List<Times> all = times(now);
    return all.stream().anyMatch(own -> own.member() == member && isStall(own.longest(), all));
  }

  /**
   * Updates the verdicts after a round, and returns whether further rounds could change a verdict.
   */
  public boolean judge(long now) {
    List<Times> all = times(now);
    List<Times> inRotation = all.stream().filter(times -> !times.member().isSlow()).toList();
    boolean isOpen = false;
    for (Times own : all) {
      isOpen |= own.member().isSlow() ? judgeSlow(own, all) : judgeInRotation(own, inRotation);
    }
    if (!isOpen) {
      probes.keySet().forEach(MemberLatency::markReadsOld);
    }
    return isOpen;
  }

  /**
   * Evaluates a member that is not marked as slow, and marks it if there is enough evidence.
   * Returns whether more rounds are needed to decide.
   */
  private boolean judgeInRotation(Times own, List<Times> group) {
    long shortest = best(group, Times::shortestWithReads);
    boolean isDistant = own.shortestWithReads() - shortest > distantMargin(shortest);
    if (rounds < ROUNDS) {
      return isDistant || isStall(own.longest(), group);
    }
    if (isStall(own.median(), group) || (isDistant && rounds >= MAX_ROUNDS)) {
      markSlow(own, group);
      return false;
    }
    return isDistant;
  }

  /**
   * Evaluates a member that is marked as slow, and clears the mark if the member has recovered.
   * Returns whether more rounds are needed to decide.
   */
  private boolean judgeSlow(Times own, List<Times> group) {
    long shortest = best(group, Times::shortest);
    boolean isSteady = !isStall(own.longest(), group);
    boolean isNear = own.shortest() - shortest <= nearMargin(shortest);
    boolean hasImproved = // one noisy probe must not hide a recovery
        own.longest() - shortest < own.member().slowBy().orElseThrow().toNanos() / 2;
    if (rounds < ROUNDS && isSteady && (isNear || hasImproved)) {
      return true;
    }
    if (isSteady && isNear) {
      own.member().markQuick();
    } else {
      markSlow(own, group); // updates the recorded delay
    }
    return false;
  }

  /**
   * Marks a member as slow, unless it has the best median. At least one member therefore always
   * stays in the read rotation.
   */
  private static void markSlow(Times own, List<Times> group) {
    long delay = own.median() - best(group, Times::median);
    if (delay > 0) {
      own.member().markSlow(Duration.ofNanos(delay));
    }
  }

  private static boolean isStall(long time, List<Times> group) {
    long steadiest = least(group.stream().filter(Times::hasAnswer).toList(), Times::longest);
    return time - steadiest > stallMargin(steadiest);
  }

  /**
   * Returns the lowest {@code time} among the members that have answered a probe and whose median
   * probe has not stalled.
   */
  private static long best(List<Times> group, ToLongFunction<Times> time) {
    return least(
        group.stream().filter(own -> own.hasAnswer() && !isStall(own.median(), group)).toList(),
        time);
  }

  private static <T> long least(List<T> all, ToLongFunction<T> time) {
    return all.stream().mapToLong(time).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the probe durations of each member. Members that have rejected a probe are left out,
   * because a rejection says nothing about their speed.
   */
  private List<Times> times(long now) {
    List<Times> all = new ArrayList<>();
    probes.forEach(
        (member, series) -> {
          if (!series.isEmpty() && series.stream().noneMatch(TimedProbe::isRefused)) {
            all.add(Times.of(member, series, now));
          }
        });
    return all;
  }
}
