package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.time.Duration;

/**
 * How long a call may take before it is retried on another endpoint: ten times the recent average,
 * and between one and ten seconds. It is based on the average and not on the maximum, because calls
 * that waited for an election must not delay retries from a member that was disconnected in that
 * election.
 *
 * <p>Many threads record calls. Lost updates are harmless.
 */
public final class SlowCallThreshold {
  private static final int MIN_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));
  private static final int MAX_AVERAGE_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));
  private static final int MULTIPLE_OF_AVERAGE = 10;
  private static final double WEIGHT = 1.0 / 64; // of the latest call

  private volatile double average; // in ticks

  /** Records a completed call that took this many ticks. */
  public void completed(int ticks) {
    double before = average;
    if (ticks != 0 || before != 0) { // most calls take less than a tick, and need no write here
      average = Math.min(before + WEIGHT * (ticks - before), MAX_AVERAGE_TICKS);
    }
  }

  /** Returns the recent average in ticks. */
  public double average() {
    return average;
  }

  /** Returns the threshold in ticks. */
  public int ticks() {
    return Math.max(MIN_TICKS, (int) (MULTIPLE_OF_AVERAGE * average));
  }
}
