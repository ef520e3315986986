package dev.rondo.etcd.testing;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** Waits for conditions, with a time limit. */
public final class Polling {
  private static final Duration INTERVAL = Duration.ofMillis(10);

  private Polling() {}

  /**
   * Checks {@code condition} repeatedly on the calling thread until it is true. An exception counts
   * as false.
   */
  public static void await(String what, Duration atMost, Callable<Boolean> condition) {
    await(what, atMost, INTERVAL, condition);
  }

  /** Waits likewise, for a condition that is expensive to check. */
  public static void await(
      String what, Duration atMost, Duration interval, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInSameThread()
        .atMost(atMost)
        .pollDelay(Duration.ZERO)
        .pollInterval(interval)
        .ignoreExceptions()
        .until(condition);
  }

  /**
   * Calls {@code question} repeatedly on the calling thread until it returns a value. An exception
   * counts as no value.
   */
  public static <T> T find(String what, Duration atMost, Callable<Optional<T>> question) {
    return Awaitility.await(what)
        .pollInSameThread()
        .atMost(atMost)
        .pollDelay(Duration.ZERO)
        .pollInterval(INTERVAL)
        .ignoreExceptions()
        .until(question, Optional::isPresent)
        .orElseThrow();
  }
}
