package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.Limits.UploadLimits;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the large requests (uploads) that are on their way to one member, and estimates their
 * transfer time from earlier uploads. A member sends nothing while it receives an upload, so the
 * client must give it extra time before it concludes that the member is frozen.
 *
 * <p>Each call or probe gets this extra time, its {@link #allowance}, only once, when it starts. An
 * application that keeps writing therefore cannot postpone a verdict forever. Thread-safe.
 */
public final class Uploads {

  /** One large request. */
  public final class Upload {
    private final long bytes;
    private final long start = clock.getAsLong();
    private long expectedNanos; // guarded by the enclosing Uploads
    private boolean isOver; // guarded by the enclosing Uploads

    private Upload(long bytes) {
      this.bytes = bytes;
    }

    /**
     * Stops counting the request as being in transfer, and uses its duration to measure the
     * bandwidth if it was answered. Only the first call has an effect.
     */
    public void end(boolean isAnswered) {
      synchronized (Uploads.this) {
        if (!isOver) {
          isOver = true;
          pendingNanos -= expectedNanos;
          unmeasured.remove(this);
          if (isAnswered) {
            measure(this);
          }
        }
      }
    }
  }

  private final LongSupplier clock;
  private volatile long pendingNanos; // written under the lock

  // guarded by this
  private final Set<Upload> unmeasured = new LinkedHashSet<>(); // no bandwidth known for their size
  private double measuredBytes;
  private double measuredNanos;
  private long largestAnswered;
  private long lastAnswerAt;
  private @Nullable Upload lastAnswered;

  public Uploads(LongSupplier clock) {
    this.clock = clock;
    this.lastAnswerAt = clock.getAsLong();
  }

  /** Records the start of a request that is larger than {@link UploadLimits#MAX_SMALL_BYTES}. */
  public synchronized Upload start(long bytes) {
    Upload upload = new Upload(bytes);
    estimate(upload);
    if (!isMeasured(upload)) {
      unmeasured.add(upload);
    }
    return upload;
  }

  private boolean isMeasured(Upload upload) {
    return upload.bytes <= UploadLimits.SIMILAR_SIZE * largestAnswered;
  }

  private synchronized void estimate(Upload upload) {
    double nanosPerByte =
        isMeasured(upload)
            ? Math.min(measuredNanos / measuredBytes, (double) UploadLimits.SLOWEST_TIME_PER_BYTE)
            : UploadLimits.SLOWEST_TIME_PER_BYTE;
    long expected = (long) (upload.bytes * nanosPerByte);
    pendingNanos += expected - upload.expectedNanos;
    upload.expectedNanos = expected;
  }

  /**
   * Updates the bandwidth estimate. Overlapping uploads share the network, so the time in which
   * they overlap is counted only once.
   */
  private void measure(Upload answered) {
    long now = clock.getAsLong();
    double took = (double) Math.min(now - answered.start, now - lastAnswerAt);
    double weight = StrictMath.exp(-took / UploadLimits.MEMORY);
    measuredBytes = weight * measuredBytes + answered.bytes;
    measuredNanos = weight * measuredNanos + took;
    largestAnswered = Math.max(largestAnswered, answered.bytes);
    lastAnswerAt = now;
    lastAnswered = answered;
    unmeasured.forEach(this::estimate); // they were sent before the network speed was known
    unmeasured.removeIf(this::isMeasured);
  }

  /**
   * Returns whether a request must have reached the member by now, because an upload that started
   * later and was at least as large has been answered.
   *
   * @param upload the request's upload, or null if the request is small
   */
  public synchronized boolean hasArrived(long sentAt, @Nullable Upload upload) {
    return lastAnswered != null
        && lastAnswered.start - sentAt > 0
        && (upload == null || upload.bytes <= lastAnswered.bytes);
  }

  /**
   * Returns the time within which all pending uploads should reach the member, including a safety
   * margin. Returns 0 if there are none.
   */
  public long allowance() {
    return Limits.wholeTicks(
        Math.min(UploadLimits.MARGIN * pendingNanos, UploadLimits.MAX_ALLOWANCE));
  }
}
