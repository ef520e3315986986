package dev.rondo.etcd.benchmarks.failover;

import java.time.Duration;

/** A part of a round, between two values of {@link System#nanoTime}. */
record TimeSpan(long begin, long end) {
  /** How long clients get to notice a change before their rates count. */
  static final Duration SETTLING = Duration.ofSeconds(1);

  /** Returns this span without {@link #SETTLING}, or its second half if it is short. */
  TimeSpan settled() {
    return new TimeSpan(begin + Math.min(SETTLING.toNanos(), (end - begin) / 2), end);
  }

  boolean contains(long time) {
    return begin <= time && time < end;
  }

  double seconds() {
    return (end - begin) / 1e9;
  }
}
