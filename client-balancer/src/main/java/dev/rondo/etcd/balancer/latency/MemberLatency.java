package dev.rondo.etcd.balancer.latency;

import dev.rondo.etcd.balancer.limits.Limits.SlowLimits;
import dev.rondo.etcd.balancer.limits.RecentCalls;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What was measured lately of one member on one {@link ReadPath}. Used in gRPC's synchronization
 * context, except for {@link #readCompleted}, {@link #isSlow} and {@link #slowBy}.
 */
public final class MemberLatency {
  private final RecentCalls reads = new RecentCalls(SlowLimits.KEPT_READS);
  private long readsAtComparison;
  private volatile @Nullable Duration slowBy; // null while the member is in turn
  private TimedProbe latestProbe = TimedProbe.NOT_SENT;
  private long earlierProbeNanos; // of the probe before the latest; 0 if that was refused

  /** Records a successful read. */
  public void readCompleted(long nanos) {
    reads.add(nanos);
  }

  /** Returns the time after which a read would be unusually late for this member. */
  public long lateAfter() {
    return SlowLimits.lateAfter(reads);
  }

  /** Marks the reads so far as old, because probes answer the question that they raised. */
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

  /** Records that a probe begins. */
  public TimedProbe newProbe(long now) {
    earlierProbeNanos = latestProbe.isRefused() ? 0 : latestProbe.nanos(now);
    latestProbe = new TimedProbe(now, null);
    return latestProbe;
  }

  public TimedProbe latestProbe() {
    return latestProbe;
  }

  /** Returns the best guess for a probe that is still in flight. */
  long earlierProbeNanos() {
    return earlierProbeNanos;
  }

  /** Returns whether the member is out of turn. */
  public boolean isSlow() {
    return slowBy != null;
  }

  /** Returns how much longer than the quickest member this one takes; empty if it is in turn. */
  public Optional<Duration> slowBy() {
    return Optional.ofNullable(slowBy);
  }

  void markSlow(Duration by) {
    slowBy = by;
  }

  /** Puts the member back in turn. */
  public void markQuick() {
    slowBy = null;
  }
}
