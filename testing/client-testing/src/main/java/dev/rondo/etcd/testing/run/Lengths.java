package dev.rondo.etcd.testing.run;

import java.time.Duration;
import java.util.stream.LongStream;

/** Defines how long faults last: briefly by default, in full with {@code mvn verify -Plong}. */
public final class Lengths {
  private static final boolean IS_LONG = Boolean.getBoolean("rondo.long");

  private Lengths() {}

  public static Duration of(Duration brief, Duration full) {
    return IS_LONG ? full : brief;
  }

  public static int of(int brief, int full) {
    return IS_LONG ? full : brief;
  }

  /** Returns whether faults have their full length. */
  public static boolean areFull() {
    return IS_LONG;
  }

  /** Returns the seeds of randomised tests. */
  public static long[] seeds() {
    return LongStream.rangeClosed(1, of(2, 5)).toArray();
  }
}
