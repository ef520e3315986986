package dev.rondo.etcd.testing.timing;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.SystemProperty;
import org.junit.jupiter.api.Test;

class FigureTest {
  private final Figure figure = new Figure("an example", ofMillis(200));

  @Test
  @Measured
  void aTimedRunAllowsFiftyPercentMoreThanTheGoal() {
    try (var timed = SystemProperty.set("rondo.timed", "true")) {
      figure.check(ofMillis(300));

      assertThatThrownBy(() -> figure.check(ofMillis(301)))
          .hasMessageStartingWith("an example: 301 ms (goal 200 ms, limit 300 ms)");
      assertThat(Timed.limit(ofMillis(200))).hasMillis(200);
    }
  }

  @Test
  @Measured
  void anUntimedRunDoesNotEnforceTheGoal() {
    try (var timed = SystemProperty.set("rondo.timed", "false")) {
      assertThatNoException().isThrownBy(() -> figure.check(ofMillis(9_500)));
      assertThat(Timed.limit(ofMillis(200))).isEqualTo(PATIENCE);
    }
  }

  @Test
  void checkFailsInATestWithoutTheMeasuredAnnotation() {
    assertThatThrownBy(() -> figure.check(ofMillis(1))).hasMessageContaining("@Measured");
  }
}
