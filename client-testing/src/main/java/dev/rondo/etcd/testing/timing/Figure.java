package dev.rondo.etcd.testing.timing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;

/**
 * A time limit that the client should keep. A busy machine is slower, so the test fails only when a
 * measured time is more than three times the goal and more than three times a control, which is
 * measured in the same run without a fault. Like {@link Timed}, it fails only with {@code -Pci}.
 */
public record Figure(String name, Duration goal) {
  /** Times {@code action}, which has no control. */
  public void check(Runnable action) {
    check(Timed.timeOf(action), Duration.ZERO);
  }

  /** Prints the times, and fails if {@code measured} is over the limit. */
  public void check(Duration measured, Duration control) {
    Duration limit = max(goal, control).multipliedBy(3);
    System.out.printf(
        "[figure] %s: %d ms (goal %d ms, control %d ms, asserted %d ms)%n",
        name, measured.toMillis(), goal.toMillis(), control.toMillis(), limit.toMillis());
    Timed.check(
        () ->
            assertTrue(
                measured.compareTo(limit) <= 0,
                name + " took " + measured + ", more than " + limit));
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
