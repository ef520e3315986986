package dev.rondo.etcd.testing.timing;

import static dev.rondo.etcd.testing.Patience.PATIENCE;

import java.time.Duration;

/**
 * For an assertion that holds only on a machine that keeps up, such as "within two seconds" or "no
 * endpoint was dropped", in a {@link Measured} test. It is made only with {@code -Drondo.timed}.
 */
public final class Timed {
  private Timed() {}

  /** Runs the action, on any machine, and returns how long it took. */
  public static Duration timeOf(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Runs the assertion if times are asserted. */
  public static void check(Runnable assertion) {
    if (isChecked()) {
      assertion.run();
    }
  }

  /** Returns the limit for a wait: {@code tight} if times are asserted, else the usual patience. */
  public static Duration limit(Duration tight) {
    return isChecked() ? tight : PATIENCE;
  }

  private static boolean isChecked() {
    if (!Measured.RunningTests.exist()) {
      throw new IllegalStateException("mark this test as @Measured, or no run asserts its times");
    }
    return Boolean.getBoolean("rondo.timed");
  }
}
