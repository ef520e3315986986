package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.Limits.SlowLimits;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The recent latency measurements of one member on one {@link ReadPath}, and whether that member is
 * marked as slow. Used in gRPC's synchronization context, except that any thread may call {@link
 * #readCompleted}, {@link #isSlow} and {@link #slowBy}.
 */
public final class MemberLatency {
  private final RecentCalls reads = new RecentCalls(SlowLimits.KEPT_READS);
  private long readsAtComparison;
  private volatile @Nullable Duration slowBy; // null unless the member is marked as slow
  private TimedProbe latestProbe = TimedProbe.NOT_SENT;
  private long earlierProbeNanos; // the previous probe's duration, or 0 if it was rejected

  /** Records a successful read. */
  public void readCompleted(long nanos) {
    reads.add(nanos);
  }

  /** Returns how long a read may take before it is unusually slow for this member. */
  public long lateAfter() {
    return SlowLimits.lateAfter(reads);
  }

  /**
   * Excludes the reads so far from {@link #newReads}. The probes of a comparison settle the
   * suspicion that those reads have raised, so the same reads must not start another comparison.
   */
  void markReadsOld() {
    readsAtComparison = reads.count();
  }

  /** Returns the number of reads since the latest comparison started or concluded. */
  public long newReads() {
    return reads.count() - readsAtComparison;
  }

  /** Returns how long the latest read took, or {@link Long#MAX_VALUE} if there was none. */
  public long latestReadTime() {
    return reads.latest(1, 0).getMin();
  }

  LongSummaryStatistics latestReads(long count, int skipped) {
    return reads.latest(count, skipped);
  }

  /** Records the start of a probe, and returns the object that measures its duration. */
  public TimedProbe newProbe(long now) {
    earlierProbeNanos = latestProbe.isRefused() ? 0 : latestProbe.nanos(now);
    latestProbe = new TimedProbe(now, null);
    return latestProbe;
  }

  public TimedProbe latestProbe() {
    return latestProbe;
  }

  /**
   * Returns the duration of the previous probe, which is the best estimate for a probe that is
   * still in flight.
   */
  long earlierProbeNanos() {
    return earlierProbeNanos;
  }

  /** Returns whether the member is marked as slow, so that reads prefer other members. */
  public boolean isSlow() {
    return slowBy != null;
  }

  /**
   * Returns how much slower this member is than the fastest member, or empty if it is not marked as
   * slow.
   */
  public Optional<Duration> slowBy() {
    return Optional.ofNullable(slowBy);
  }

  void markSlow(Duration by) {
    slowBy = by;
  }

  /** Clears the mark as slow, so that the member gets its share of reads again. */
  public void markQuick() {
    slowBy = null;
  }
}
