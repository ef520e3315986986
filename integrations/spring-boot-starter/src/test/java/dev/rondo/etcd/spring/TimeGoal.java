package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Timed;
import java.time.Duration;

/**
 * Prints how long something took. Other modules are built meanwhile, so only three times the goal
 * is a failure.
 */
final class TimeGoal {
  private TimeGoal() {}

  static void check(String name, Duration goal, Runnable action) {
    Duration time = Timed.timeOf(action);
    System.out.printf("[figure] %s: %d ms (goal %d ms)%n", name, time.toMillis(), goal.toMillis());
    Timed.check(() -> assertThat(time).as(name).isLessThan(goal.multipliedBy(3)));
  }
}
