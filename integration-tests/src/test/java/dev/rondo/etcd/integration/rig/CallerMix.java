package dev.rondo.etcd.integration.rig;

import static java.time.Duration.ofMillis;

import java.time.Duration;

/**
 * The callers of a {@link BackgroundLoad}.
 *
 * @param pace the pause of a caller between its calls
 * @param isAtFixedRate whether a writer goes on without waiting for its responses
 */
public record CallerMix(
    int readers, int writers, int valueBytes, Duration pace, boolean isAtFixedRate) {
  /** Returns callers with small values, who leave the processors to members and other tests. */
  public static CallerMix of(int readers, int writers) {
    return new CallerMix(readers, writers, 5, ofMillis(10), false);
  }

  @Override
  public String toString() {
    return "%d readers, %d writers of %d bytes %s %d ms"
        .formatted(
            readers, writers, valueBytes, isAtFixedRate ? "every" : "after", pace.toMillis());
  }
}
