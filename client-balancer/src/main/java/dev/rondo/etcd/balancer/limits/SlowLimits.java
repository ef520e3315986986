package dev.rondo.etcd.balancer.limits;

import static dev.rondo.etcd.balancer.limits.Limits.LATE;
import static dev.rondo.etcd.balancer.limits.Limits.MAX_ESTIMATE;
import static dev.rondo.etcd.balancer.limits.Limits.clamp;
import static java.lang.Math.min;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Slow members and late reads. */
public final class SlowLimits {
  /** The reads that are kept of each member. The second longest is about the 99th percentile. */
  public static final int KEPT_READS = 128;

  /** Among so many reads, one is likely to be small, and not to have queued. */
  public static final int READS_IN_A_ROW = 4;

  /** Fewer reads than this are not worth frequent probes. */
  public static final int FEW_READS = 20;

  /**
   * The average time between two rounds of probes. Several fit into a stall of a throttled member.
   */
  public static final long ROUND = millis(25);

  /** The rounds that it takes to change a verdict. They span two of Linux's throttling periods. */
  public static final int ROUNDS = 8;

  /** The same for a delay so small that a busy machine may cause it for a while. */
  public static final int MAX_ROUNDS = 32;

  /** After a comparison, reads start no other for this time. */
  public static final long REST = millis(300);

  /**
   * A busy client checks a slow member this often. A verdict that ends sooner was a false alarm.
   */
  public static final long RECHECK = millis(1_000);

  /** Long enough for a fleet on a saturated cluster to stop moving from member to member. */
  private static final long MAX_REST = millis(20_000);

  /** If even the quickest member takes longer, probes measure queues rather than distances. */
  public static final long QUEUED = millis(50);

  /** Any busy machine delays a request by up to this time now and then. */
  private static final long NOISE = millis(10);

  /** The extra hop from a follower to a leader in the same zone takes less. */
  private static final long HOP = millis(1);

  private SlowLimits() {}

  /**
   * The rest after a false alarm has overdrawn the budget. It grows with the probes, or those of
   * many clients would cause the next queue: 3 s, at most 20 s.
   */
  public static long overdrawnRest(int probes) {
    return clamp(probes * REST, 10 * REST, MAX_REST);
  }

  /** A read is late after twice the 99th percentile of a member: 10 ms, at most 500 ms. */
  public static long lateAfter(RecentCalls reads) {
    return reads.count() < READS_IN_A_ROW ? LATE : clamp(2 * reads.secondLongest(), NOISE, LATE);
  }

  /**
   * A probe has stalled if it is so far behind the steadiest member's longest: 10 ms, at most 1.01
   * s.
   */
  public static long stallMargin(long longest) {
    return NOISE + min(longest, MAX_ESTIMATE);
  }

  /** A member is distant if it is always so far behind the shortest time: 1 ms, at most 501 ms. */
  public static long distantMargin(long shortest) {
    return HOP + min(shortest, MAX_ESTIMATE) / 2;
  }

  /** It is near again within less, so that its verdict does not flap: 0.75 ms, at most 251 ms. */
  public static long nearMargin(long shortest) {
    return (3 * HOP + min(shortest, MAX_ESTIMATE)) / 4;
  }

  private static long millis(long millis) {
    return MILLISECONDS.toNanos(millis);
  }
}
