package dev.rondo.etcd.balancer.limits;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The large requests that are on their way to one member, which sends nothing while it receives
 * one.
 *
 * <p>A call or a probe gets its {@link #allowance} once, when it starts. So a writer that goes on
 * cannot put a verdict off. Thread-safe.
 */
public final class Uploads {
  /**
   * One frame of HTTP/2. Requests that fit into it arrive one by one, and so do their responses.
   */
  public static final int MAX_SMALL_BYTES = 16_384;

  /** 1 Mbit/s, which is assumed until the line has shown more. */
  private static final double SLOWEST_NANOS_PER_BYTE = 8_000;

  /** A traffic shaper lets short bursts pass, so a request says nothing about much larger ones. */
  private static final int SIMILAR_SIZE = 4;

  private static final int MARGIN = 3;
  private static final Duration MAX_ALLOWANCE = Duration.ofMinutes(1);

  /** A measurement loses most of its weight once later uploads have taken this long. */
  private static final Duration MEMORY = Duration.ofSeconds(1);

  /** One request. */
  public final class Upload {
    private final long bytes;
    private final long start = clock.getAsLong();
    private final long expectedNanos;
    private boolean isOver; // guarded by the Uploads

    private Upload(long bytes, double nanosPerByte) {
      this.bytes = bytes;
      this.expectedNanos = (long) (bytes * nanosPerByte);
    }

    /** Stops counting the request as on its way. Only the first call has an effect. */
    public void end(boolean isAnswered) {
      synchronized (Uploads.this) {
        if (!isOver) {
          isOver = true;
          pendingNanos -= expectedNanos;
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
  private double measuredBytes;
  private double measuredNanos;
  private long largestAnswered;
  private long lastAnswerAt;

  public Uploads(LongSupplier clock) {
    this.clock = clock;
    this.lastAnswerAt = clock.getAsLong();
  }

  /** Records a request of more than {@link #MAX_SMALL_BYTES}. */
  public synchronized Upload start(long bytes) {
    Upload upload =
        new Upload(
            bytes,
            bytes > SIMILAR_SIZE * largestAnswered
                ? SLOWEST_NANOS_PER_BYTE
                : Math.min(measuredNanos / measuredBytes, SLOWEST_NANOS_PER_BYTE));
    pendingNanos += upload.expectedNanos;
    return upload;
  }

  /** Requests that overlap share the line, so their common time counts once. */
  private void measure(Upload answered) {
    long now = clock.getAsLong();
    double took = (double) Math.min(now - answered.start, now - lastAnswerAt);
    double weight = StrictMath.exp(-took / MEMORY.toNanos());
    measuredBytes = weight * measuredBytes + answered.bytes;
    measuredNanos = weight * measuredNanos + took;
    largestAnswered = Math.max(largestAnswered, answered.bytes);
    lastAnswerAt = now;
  }

  /** Returns the ticks within which all that was sent so far should arrive. */
  public int allowance() {
    return (int)
        (Math.min(MARGIN * pendingNanos, MAX_ALLOWANCE.toNanos())
            / LivenessSettings.TICK.toNanos());
  }
}
