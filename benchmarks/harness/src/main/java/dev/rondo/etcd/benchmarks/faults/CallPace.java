package dev.rondo.etcd.benchmarks.faults;

import java.time.Duration;

/**
 * When calls start.
 *
 * @param threads how many threads each make one call at a time. With 0, calls start at a fixed
 *     rate, whether or not the earlier ones have ended
 * @param interval the pause of a thread after each call, or the time between two starts at a fixed
 *     rate
 */
public record CallPace(int threads, Duration interval) {
  /** Returns the fixed rate of one call in each {@code interval}. */
  public static CallPace every(Duration interval) {
    return new CallPace(0, interval);
  }

  /** Returns a fixed rate. */
  public static CallPace perSecond(int calls) {
    return every(Duration.ofSeconds(1).dividedBy(calls));
  }
}
