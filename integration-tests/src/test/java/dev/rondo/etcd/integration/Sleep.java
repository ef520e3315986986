package dev.rondo.etcd.integration;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sleeps where the time itself is what a test is about: the length of a fault, of a load or of an
 * application's slow code. To wait until something has happened, await that condition instead.
 */
public final class Sleep {
  private Sleep() {}

  public static void of(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in a sleep of " + time, e);
    }
  }
}
