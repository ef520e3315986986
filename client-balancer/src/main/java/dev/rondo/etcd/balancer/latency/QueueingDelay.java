package dev.rondo.etcd.balancer.latency;

import java.time.Duration;
import java.util.Collection;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;

/**
 * By how much one member has lately been behind the quickest, on average. If that is so for every
 * member, queues wander between them, as they do in an overloaded cluster. Distance has no such
 * effect, because one member is the nearest. Neither has a delay that all members share.
 */
final class QueueingDelay {
  private static final double AVERAGE_NANOS = (double) Duration.ofSeconds(5).toNanos();

  /** A delay below this is noise, and no queue. */
  private static final long NOISE_NANOS = Duration.ofMillis(1).toNanos();

  /** A single queue grows to many times the average of the member that has had the least. */
  private static final int PEAK_FACTOR = 12;

  private static final long MAX_TOLERANCE_NANOS = Duration.ofMillis(100).toNanos();

  private double average;
  private boolean hasSample;
  private long sampledAt;

  /**
   * Records how far each member is behind now. That stands for the time since its last sample.
   *
   * @param shortest returns the shortest time of several requests to a member; 0 if it is unknown
   */
  static void sample(
      Collection<MemberLatency> members, ToLongFunction<MemberLatency> shortest, long now) {
    LongSummaryStatistics known =
        members.stream().mapToLong(shortest).filter(nanos -> nanos != 0).summaryStatistics();
    if (known.getCount() < 2) {
      return;
    }
    for (MemberLatency member : members) {
      long nanos = shortest.applyAsLong(member);
      if (nanos != 0) {
        member.queueing().add(nanos - known.getMin(), now);
      }
    }
  }

  /** Returns the time up to which a slow answer may be due to wandering queues. */
  static long tolerance(Collection<MemberLatency> members) {
    double least =
        members.stream().mapToDouble(member -> member.queueing().average).min().orElse(0);
    return Math.min((long) (PEAK_FACTOR * (least - NOISE_NANOS)), MAX_TOLERANCE_NANOS);
  }

  private void add(long behind, long now) {
    long elapsed = hasSample ? now - sampledAt : 0;
    average += (behind - average) * elapsed / (elapsed + AVERAGE_NANOS);
    hasSample = true;
    sampledAt = now;
  }
}
