package dev.rondo.etcd.balancer.latency;

import java.util.ArrayList;
import java.util.List;

/**
 * The probes of one member in a {@link LatencyComparison}, one for each round. A probe that is not
 * answered within its round counts for the next one as well. All times are in nanoseconds.
 */
final class ProbeSeries {
  private final MemberLatency member;
  private final List<TimedProbe> probes = new ArrayList<>();
  private long quickestRead = Long.MAX_VALUE; // of callers, during the comparison

  ProbeSeries(MemberLatency member) {
    this.member = member;
  }

  MemberLatency member() {
    return member;
  }

  void addRound() {
    TimedProbe latest = member.latestProbe();
    if (latest != null) {
      probes.add(latest);
    }
    long read = member.quickestOfFewReads();
    if (read != 0) {
      quickestRead = Math.min(quickestRead, read);
    }
  }

  /** Returns whether the probes say anything about the speed of the member. */
  boolean isMeasured() {
    return !probes.isEmpty() && probes.stream().noneMatch(TimedProbe::isRefused);
  }

  boolean hasAnswer() {
    return probes.stream().anyMatch(TimedProbe::isAnswered);
  }

  /** Returns the shortest time of an answer; {@link Long#MAX_VALUE} if there is none. */
  long shortest(long now) {
    return probes.stream()
        .filter(TimedProbe::isAnswered)
        .mapToLong(probe -> probe.nanos(now))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** As {@link #shortest}, but the reads of callers count too. */
  long shortestWithReads(long now) {
    return Math.min(quickestRead, shortest(now));
  }

  /** Returns whether a read or a probe was answered within this time, or still may be. */
  boolean mayAnswerWithin(long limit, long now) {
    return quickestRead <= limit || probes.stream().anyMatch(probe -> probe.nanos(now) <= limit);
  }

  long longest(long now) {
    return probes.stream().mapToLong(probe -> probe.nanos(now)).max().orElse(0);
  }

  /** Returns whether the member has exceeded this time in at least half of the rounds. */
  boolean oftenExceeds(long limit, long now) {
    return median(now) > limit;
  }

  /** Returns what a probe takes. While all are in flight, an earlier one may say more. */
  long typical(long now) {
    return hasAnswer() ? median(now) : Math.max(median(now), member.earlierProbeNanos());
  }

  private long median(long now) {
    return probes.stream()
        .mapToLong(probe -> probe.nanos(now))
        .sorted()
        .toArray()[probes.size() / 2];
  }
}
