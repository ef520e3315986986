package dev.rondo.etcd.balancer.latency;

import static dev.rondo.etcd.balancer.limits.Limits.AVERAGED_CALLS;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.MAX_ROUNDS;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.READS_IN_A_ROW;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.ROUNDS;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.distantMargin;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.nearMargin;
import static dev.rondo.etcd.balancer.limits.Limits.SlowLimits.stallMargin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Decides which members are slow, from rounds of equal probes that go to all of them at once. A
 * member is slow if even its quickest answer is late, as that of a distant one is, or if it often
 * stalls, as a throttled one does. The comparison ends early if no verdict can change any more.
 *
 * <p>A member in turn is measured only against the others in turn. One that is out of turn has no
 * load, and would make those look slow that carry its share. Used in gRPC's synchronization
 * context.
 */
public final class LatencyComparison {
  /**
   * What the probes of a member have taken so far.
   *
   * @param shortest of those that were answered; {@link Long#MAX_VALUE} if none was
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

    /** On a busy machine, many reads show a distance better than a few probes. */
    long shortestWithReads() {
      return Math.min(shortest, member.latestReads(member.newReads(), 0).getMin());
    }
  }

  private final Map<MemberLatency, List<TimedProbe>> probes = new LinkedHashMap<>();
  private int rounds;

  /** Creates a comparison without rounds. */
  public LatencyComparison(List<MemberLatency> members) {
    for (MemberLatency member : members) {
      probes.put(member, new ArrayList<>());
      member.markReadsOld();
    }
  }

  /** Returns whether a few reads in a row have stalled at a member, or many look distant. */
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
        // When a delay of all members ends, one of them has the first quick reads.
        shortest = Math.min(shortest, member.latestReads(AVERAGED_CALLS, READS_IN_A_ROW).getMin());
        farthest = Math.max(farthest, member.latestReads(AVERAGED_CALLS, 0).getMin());
      }
    }
    return slowest - steadiest > stallMargin(steadiest)
        || farthest - shortest > distantMargin(shortest);
  }

  /** Records that each member has a probe in flight, which may be that of the round before. */
  public void addRound() {
    rounds++;
    probes.forEach((member, series) -> series.add(member.latestProbe()));
  }

  /** Returns whether the member has stalled in this comparison, while another one has answered. */
  public boolean hasStalled(MemberLatency member, long now) {
    List<Times> all = times(now);
    return all.stream().anyMatch(own -> own.member() == member && isStall(own.longest(), all));
  }

  /** Updates the verdicts after a round, and returns whether further rounds may change one. */
  public boolean judge(long now) {
    List<Times> all = times(now);
    List<Times> inTurn = all.stream().filter(times -> !times.member().isSlow()).toList();
    boolean isOpen = false;
    for (Times own : all) {
      isOpen |= own.member().isSlow() ? judgeSlow(own, all) : judgeInTurn(own, inTurn);
    }
    if (!isOpen) {
      probes.keySet().forEach(MemberLatency::markReadsOld);
    }
    return isOpen;
  }

  /** Marks the member as slow, or returns whether further rounds may do so. */
  private boolean judgeInTurn(Times own, List<Times> group) {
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

  /** Puts the member back in turn, or returns whether further rounds may do so. */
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
      markSlow(own, group); // updates its delay
    }
    return false;
  }

  /** Spares the member with the best median, so that one always stays in turn. */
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

  /** Returns the best time among the members that have answered, and seldom stall. */
  private static long best(List<Times> group, ToLongFunction<Times> time) {
    return least(
        group.stream().filter(own -> own.hasAnswer() && !isStall(own.median(), group)).toList(),
        time);
  }

  private static <T> long least(List<T> all, ToLongFunction<T> time) {
    return all.stream().mapToLong(time).min().orElse(Long.MAX_VALUE);
  }

  /** Leaves out members that have refused a probe, which says nothing about their speed. */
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
