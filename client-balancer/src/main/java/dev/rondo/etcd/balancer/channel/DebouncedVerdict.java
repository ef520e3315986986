package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Debounces one member's verdict for logs and metrics, so that elections and brief stalls are not
 * reported. The debounced verdict is called the <em>lasting</em> verdict.
 *
 * <p>This class counts samples instead of elapsed time, so that no member is blamed when the
 * client's own process has been paused.
 */
final class DebouncedVerdict {
  /** The time between two samples. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  /** The number of consecutive samples after which a verdict becomes the lasting verdict. */
  static final int SAMPLES = 6;

  /**
   * The number of healthy samples that cancel out one unhealthy sample. The weighting makes a
   * member that stalls repeatedly count as faulty, even if each stall is short.
   */
  private static final int UNHEALTHY_WEIGHT = 3;

  private MemberSample latest;
  private @Nullable MemberSample lasting; // null until a verdict is healthy or has lasted
  private int sameInARow;
  private int healthyInARow;
  private int faultScore;

  DebouncedVerdict(MemberSample first) {
    this.latest = first;
  }

  /**
   * Records the current verdict without counting it. The verdict may change again before the next
   * call of {@link #count}.
   */
  void update(MemberSample now) {
    sameInARow = now.hasSameCauseAs(latest) ? sameInARow : 0;
    latest = now;
    if (lasting == null ? now.isHealthy() : now.hasSameCauseAs(lasting)) {
      lasting = now;
    }
  }

  /** Counts the current verdict as one sample. */
  void count() {
    sameInARow++;
    healthyInARow = latest.isHealthy() ? healthyInARow + 1 : 0;
    faultScore =
        isFaulty() ? 0 : Math.max(0, faultScore + (latest.isHealthy() ? -1 : UNHEALTHY_WEIGHT));
    if (sameInARow >= SAMPLES
        || faultScore >= SAMPLES * UNHEALTHY_WEIGHT
        || (isFaulty() && healthyInARow >= SAMPLES)) {
      lasting = latest;
    }
  }

  MemberSample latest() {
    return latest;
  }

  MemberSample lasting() {
    return lasting == null ? latest : latest.withCauseOf(lasting);
  }

  /** Returns whether the lasting verdict is unhealthy. */
  boolean isFaulty() {
    return lasting != null && !lasting.isHealthy();
  }

  /** Returns whether the current verdict has been the same for at least {@code samples} samples. */
  boolean hasLasted(int samples) {
    return sameInARow >= samples;
  }

  /**
   * Returns whether sampling can stop until the next change. {@code NO_QUORUM} is never settled,
   * because any call may end that verdict without the overview being notified.
   */
  boolean isSettled() {
    return lasting != null
        && latest.hasSameCauseAs(lasting)
        && faultScore == 0
        && latest.verdict() != MemberVerdict.NO_QUORUM;
  }
}
