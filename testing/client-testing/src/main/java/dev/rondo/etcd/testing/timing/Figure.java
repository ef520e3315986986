package dev.rondo.etcd.testing.timing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;

/**
 * A time that the client should keep. A measurement may exceed the goal by a half. It is always
 * printed, and asserted where {@link Timed} asserts.
 */
public record Figure(String name, Duration goal) {
  /** Times {@code action}, and checks that time. */
  public void check(Runnable action) {
    check(Timed.timeOf(action));
  }

  /** Prints the time, and fails if it is over the limit. */
  public void check(Duration measured) {
    Duration limit = goal.plus(goal.dividedBy(2));
    String line =
        "%s: %d ms (goal %d ms, limit %d ms)"
            .formatted(name, measured.toMillis(), goal.toMillis(), limit.toMillis());
    System.out.println("[figure] " + line);
    Timed.check(() -> assertTrue(measured.compareTo(limit) <= 0, line));
  }
}
