package dev.rondo.etcd.integration;

import static org.awaitility.Awaitility.await;

import java.time.Duration;

/** Lets time pass while a fault or a background load runs. */
public final class Pause {
  private Pause() {}

  public static void of(Duration time) {
    await().pollDelay(time).atMost(time.plusSeconds(5)).until(() -> true);
  }
}
