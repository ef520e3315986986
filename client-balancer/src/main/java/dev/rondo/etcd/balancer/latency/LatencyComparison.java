package dev.rondo.etcd.balancer.latency;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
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
  /** The number of rounds that it takes to change a verdict. */
  private static final int ROUNDS = 8;

  /** The number that it takes for a delay so small that a busy machine may cause it for a while. */
  private static final int MAX_ROUNDS = 32;

  /** Leaves room for the extra hop of a follower, and for noise. */
  private static final Margin LATE = new Margin(1.5, Duration.ofMillis(1));

  /** Narrower than {@link #LATE}, so that a member near the limit keeps its verdict. */
  private static final Margin QUICK = new Margin(1.25, Duration.ofNanos(750_000));

  /** Applies to the longest time of the steadiest member, which grows on a busy machine. */
  private static final Margin STALLED = new Margin(2, Duration.ofMillis(10));

  private record Margin(double factor, Duration extra) {
    long above(long nanos) {
      return (long) (factor * nanos + extra.toNanos());
    }
  }

  /**
   * The best that a group of members has shown, in nanoseconds.
   *
   * @param typical the lowest typical time
   * @param quickLimit a slow member that answers within this time is quick again
   * @param lateLimit a member that never answers within this time is slow
   * @param stallLimit a probe that takes longer has stalled
   */
  private record Standard(long typical, long quickLimit, long lateLimit, long stallLimit) {
    /** If no member has answered, all times are {@link Long#MAX_VALUE}. */
    static Standard of(List<ProbeSeries> group, long now) {
      List<ProbeSeries> answering = group.stream().filter(ProbeSeries::hasAnswer).toList();
      long steadiest = Long.MAX_VALUE;
      for (ProbeSeries series : answering) {
        steadiest = Math.min(steadiest, series.longest(now));
      }
      long stallLimit = STALLED.above(steadiest);
      long shortest = Long.MAX_VALUE; // of probes, which are all that a slow member gets
      long shortestWithReads = Long.MAX_VALUE;
      long typical = Long.MAX_VALUE;
      for (ProbeSeries series : answering) {
        if (!series.oftenExceeds(stallLimit, now)) {
          shortest = Math.min(shortest, series.shortest(now));
          shortestWithReads = Math.min(shortestWithReads, series.shortestWithReads(now));
          typical = Math.min(typical, series.typical(now));
        }
      }
      return new Standard(
          typical, QUICK.above(shortest), LATE.above(shortestWithReads), stallLimit);
    }
  }

  private final List<ProbeSeries> members;
  private int rounds;

  /** Creates a comparison without rounds. */
  public LatencyComparison(Collection<MemberLatency> members) {
    this.members = members.stream().map(ProbeSeries::new).toList();
    members.forEach(MemberLatency::forgetReads);
  }

  /** Returns whether the recent reads of one member in turn were all late beside another's. */
  public static boolean isSuggestedByReads(Collection<MemberLatency> members) {
    return differ(members, MemberLatency::quickestOfFewReads, STALLED)
        || differ(members, MemberLatency::quickestOfManyReads, LATE);
  }

  private static boolean differ(
      Collection<MemberLatency> members, ToLongFunction<MemberLatency> time, Margin margin) {
    LongSummaryStatistics times = new LongSummaryStatistics();
    for (MemberLatency member : members) {
      long quickest = time.applyAsLong(member);
      if (quickest != 0 && !member.isSlow()) {
        times.accept(quickest);
      }
    }
    return times.getCount() > 1 && times.getMax() > margin.above(times.getMin());
  }

  /** Records that each member has a probe in flight, which may be that of the round before. */
  public void addRound() {
    rounds++;
    members.forEach(ProbeSeries::addRound);
  }

  /** Returns whether a member has answered in this round. Until then, none is behind. */
  public boolean isRoundAnswered() {
    return members.stream()
        .map(series -> series.member().latestProbe())
        .anyMatch(probe -> probe != null && probe.isAnswered());
  }

  /** Returns whether further rounds may change a verdict. */
  public boolean needsRound(long now) {
    Standard inTurn = Standard.of(measured(false), now);
    Standard all = Standard.of(measured(), now);
    if (rounds >= ROUNDS) {
      boolean isDecided =
          measured(false).stream().anyMatch(series -> isSlow(series, inTurn, now))
              || measured(true).stream().anyMatch(series -> isQuick(series, all, now));
      return !isDecided
          && rounds < MAX_ROUNDS
          && measured(false).stream().anyMatch(series -> isLate(series, inTurn, now));
    }
    return measured(false).stream().anyMatch(series -> mayBeSlow(series, inTurn, now))
        || measured(true).stream()
            .anyMatch(series -> mayBeQuick(series, all, now) || hasImproved(series, all, now));
  }

  /** Returns whether the member has stalled in this comparison, while another one has answered. */
  public boolean hasStalled(MemberLatency member, long now) {
    long limit = Standard.of(measured(), now).stallLimit();
    return measured().stream()
        .anyMatch(series -> series.member() == member && series.longest(now) > limit);
  }

  /** Gives each member its verdict. */
  public void conclude(long now) {
    List<ProbeSeries> wereInTurn = measured(false);
    List<ProbeSeries> wereSlow = measured(true);
    Standard inTurn = Standard.of(wereInTurn, now);
    Standard all = Standard.of(measured(), now);
    for (ProbeSeries series : wereInTurn) {
      if (isSlow(series, inTurn, now)) {
        markSlow(series, inTurn, now);
      }
    }
    for (ProbeSeries series : wereSlow) {
      if (isQuick(series, all, now)) {
        series.member().markQuick();
      } else if (series.typical(now) > all.typical()) {
        markSlow(series, all, now);
      }
    }
    members.forEach(series -> series.member().forgetReads());
  }

  private static boolean mayBeSlow(ProbeSeries series, Standard standard, long now) {
    return series.shortestWithReads(now) > standard.lateLimit()
        || series.longest(now) > standard.stallLimit();
  }

  private static boolean isLate(ProbeSeries series, Standard standard, long now) {
    return !series.mayAnswerWithin(standard.lateLimit(), now);
  }

  private boolean isSlow(ProbeSeries series, Standard standard, long now) {
    boolean stalls = rounds >= ROUNDS && series.oftenExceeds(standard.stallLimit(), now);
    boolean isDistant = rounds >= MAX_ROUNDS && isLate(series, standard, now);
    return (stalls || isDistant) && series.typical(now) > standard.typical();
  }

  private boolean isQuick(ProbeSeries series, Standard standard, long now) {
    return rounds >= ROUNDS && series.hasAnswer() && mayBeQuick(series, standard, now);
  }

  private static boolean mayBeQuick(ProbeSeries series, Standard standard, long now) {
    return series.mayAnswerWithin(standard.quickLimit(), now)
        && series.longest(now) <= standard.stallLimit();
  }

  /** Returns whether the member has lost most of its delay. One noisy probe must not hide that. */
  private static boolean hasImproved(ProbeSeries series, Standard standard, long now) {
    long delay = series.member().slowBy().orElseThrow().toNanos();
    long longest = series.longest(now);
    return longest - standard.typical() < delay / 2 && longest <= standard.stallLimit();
  }

  private static void markSlow(ProbeSeries series, Standard standard, long now) {
    series.member().markSlow(Duration.ofNanos(series.typical(now) - standard.typical()));
  }

  private List<ProbeSeries> measured() {
    return members.stream().filter(ProbeSeries::isMeasured).toList();
  }

  private List<ProbeSeries> measured(boolean isSlow) {
    return measured().stream().filter(series -> series.member().isSlow() == isSlow).toList();
  }
}
