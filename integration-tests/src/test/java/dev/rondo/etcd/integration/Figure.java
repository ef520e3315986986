package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Timed;
import java.time.Duration;

/**
 * A time limit that the client should keep. A busy machine is slower, so the test fails only when a
 * measured time is more than three times the goal and more than three times a control, which is
 * measured in the same run without a fault. Like {@link Timed}, it fails only with {@code -Pci}.
 */
public record Figure(String name, Duration goal) {
  public void check(Duration measured, Duration control) {
    Duration limit = max(goal, control).multipliedBy(3);
    System.out.printf(
        "[figure] %s: %d ms (goal %d ms, control %d ms, asserted %d ms)%n",
        name, measured.toMillis(), goal.toMillis(), control.toMillis(), limit.toMillis());
    Timed.check(() -> assertThat(measured).as(name).isLessThanOrEqualTo(limit));
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
