package dev.rondo.etcd.balancer.latency;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What was measured lately of one member on one {@link ReadPath}. Used in gRPC's synchronization
 * context, except for {@link #readCompleted}, {@link #isSlow} and {@link #slowBy}.
 */
public final class MemberLatency {

  private final QuickestRead ofFew = new QuickestRead(4);
  private final QuickestRead ofMany = new QuickestRead(64);
  private volatile @Nullable Duration slowBy; // null while the member is in turn
  private @Nullable TimedProbe latestProbe;
  private long earlierProbeNanos; // of the probe before the latest; 0 if that was refused

  /** Records a successful read. */
  public void readCompleted(long nanos) {
    ofFew.add(nanos);
    ofMany.add(nanos);
  }

  /** Returns the time of the quickest among a few recent reads; 0 if there were not enough. */
  public long quickestOfFewReads() {
    return ofFew.nanos();
  }

  /** As {@link #quickestOfFewReads}, but less noisy, and later. */
  long quickestOfManyReads() {
    return ofMany.nanos();
  }

  /** Forgets the reads so far, because probes answer the question that they raised. */
  void forgetReads() {
    ofFew.forget();
    ofMany.forget();
  }

  /** Records that a probe begins. */
  public TimedProbe newProbe(long now) {
    earlierProbeNanos = latestProbe == null || latestProbe.isRefused() ? 0 : latestProbe.nanos(now);
    latestProbe = new TimedProbe(now);
    return latestProbe;
  }

  public boolean isProbeInFlight() {
    return latestProbe != null && latestProbe.isInFlight();
  }

  @Nullable TimedProbe latestProbe() {
    return latestProbe;
  }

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
