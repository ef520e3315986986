package dev.rondo.etcd.balancer.overview;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Turns the samples of one member into a verdict that ignores elections and brief stalls. It counts
 * samples and not time, so a pause of this process proves nothing.
 */
final class LastingVerdict {
  /** The time between two samples. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  /** A verdict counts after so many samples. */
  static final int SAMPLES = 6;

  /**
   * So many sound samples make up for an unsound one. A member that keeps stalling is at fault too.
   */
  private static final int UNSOUND_WEIGHT = 3;

  private MemberSample latest;
  private @Nullable MemberSample lasting; // null while the first verdict is unsound and young
  private int sameInARow;
  private int soundInARow;
  private int doubt;

  LastingVerdict(MemberSample first) {
    this.latest = first;
  }

  /** Takes the present verdict, which may end before it is counted. */
  void update(MemberSample now) {
    sameInARow = now.hasCauseOf(latest) ? sameInARow : 0;
    latest = now;
    if (lasting == null ? now.isSound() : now.hasCauseOf(lasting)) {
      lasting = now;
    }
  }

  /** Counts the present verdict as a sample. */
  void count() {
    sameInARow++;
    soundInARow = latest.isSound() ? soundInARow + 1 : 0;
    doubt = isFaulty() ? 0 : Math.max(0, doubt + (latest.isSound() ? -1 : UNSOUND_WEIGHT));
    if (sameInARow >= SAMPLES
        || doubt >= SAMPLES * UNSOUND_WEIGHT
        || (isFaulty() && soundInARow >= SAMPLES)) {
      lasting = latest;
    }
  }

  MemberSample latest() {
    return latest;
  }

  MemberSample lasting() {
    return lasting == null ? latest : latest.withCauseOf(lasting);
  }

  /** Returns whether an unsound verdict has lasted. */
  boolean isFaulty() {
    return lasting != null && !lasting.isSound();
  }

  /** Returns whether the present verdict was that of so many samples in a row. */
  boolean hasLasted(int samples) {
    return sameInARow >= samples;
  }

  /**
   * Returns whether no further samples are needed. Any call may end {@code NO_QUORUM} without
   * notice.
   */
  boolean isSettled() {
    return lasting != null
        && latest.hasCauseOf(lasting)
        && doubt == 0
        && latest.verdict() != MemberVerdict.NO_QUORUM;
  }
}
