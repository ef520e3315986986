package dev.rondo.etcd.balancer.limits;

import dev.rondo.etcd.balancer.limits.Limits.UploadLimits;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The large requests that are on their way to one member, which sends nothing while it receives
 * one.
 *
 * <p>A call or a probe gets its {@link #allowance} once, when it starts. So a writer that goes on
 * cannot put a verdict off. Thread-safe.
 */
public final class Uploads {

  /** One request. */
  public final class Upload {
    private final long bytes;
    private final long start = clock.getAsLong();
    private long expectedNanos; // guarded by the Uploads
    private boolean isOver; // likewise

    private Upload(long bytes) {
      this.bytes = bytes;
    }

    /** Stops counting the request as on its way. Only the first call has an effect. */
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
  private final Set<Upload> unmeasured = new LinkedHashSet<>(); // no similar size was answered yet
  private double measuredBytes;
  private double measuredNanos;
  private long largestAnswered;
  private long lastAnswerAt;
  private @Nullable Upload lastAnswered;

  public Uploads(LongSupplier clock) {
    this.clock = clock;
    this.lastAnswerAt = clock.getAsLong();
  }

  /** Records a request of more than {@link UploadLimits#MAX_SMALL_BYTES}. */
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
            ? Math.min(measuredNanos / measuredBytes, (double) UploadLimits.SLOWEST_BYTE)
            : UploadLimits.SLOWEST_BYTE;
    long expected = (long) (upload.bytes * nanosPerByte);
    pendingNanos += expected - upload.expectedNanos;
    upload.expectedNanos = expected;
  }

  /** Requests that overlap share the line, so their common time counts once. */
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
   * Returns whether a request must have arrived, because a later one of at least its size has.
   *
   * @param upload null if the request is small
   */
  public synchronized boolean hasArrived(long sentAt, @Nullable Upload upload) {
    return lastAnswered != null
        && lastAnswered.start - sentAt > 0
        && (upload == null || upload.bytes <= lastAnswered.bytes);
  }

  /** Returns the time within which all that was sent so far should arrive. */
  public long allowance() {
    return Limits.wholeTicks(
        Math.min(UploadLimits.MARGIN * pendingNanos, UploadLimits.MAX_ALLOWANCE));
  }
}
