package dev.rondo.etcd.testing.timing;

import dev.rondo.etcd.testing.CiOnly;
import java.time.Duration;

/**
 * For an assertion that holds only on a machine that keeps up, such as "within two seconds" or "no
 * endpoint was dropped", in a test whose other assertions hold on any machine.
 */
public final class Timed {
  private Timed() {}

  /** Runs the action, on any machine, and returns how long it took. */
  public static Duration timeOf(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Runs the assertion where tests with {@link CiOnly} run. */
  public static void check(Runnable assertion) {
    if (isChecked()) {
      assertion.run();
    }
  }

  static boolean isChecked() {
    return !"false".equals(System.getProperty("rondo.isCi")); // an IDE does not set it
  }
}
