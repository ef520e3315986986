package dev.rondo.etcd.companion.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.companion.program.drill.DrillFault;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillFlagsTest {
  @Test
  void selectsTheGivenFaultsInOrderOrAllByDefault() {
    assertThat(parse("drill").faults()).containsExactly(DrillFault.values());
    assertThat(parse("drill --faults=rolling-restart,leader-killed").faults())
        .containsExactly(DrillFault.ROLLING_RESTART, DrillFault.LEADER_KILLED);
  }

  @Test
  void maxSlowDefaultsToTenPercentAndCanBeOverridden() {
    assertThat(parse("drill --faults=follower-slow").maxSlowPercent()).isEqualTo(10);
    assertThat(parse("drill --max-slow=100").maxSlowPercent()).isEqualTo(100);
  }

  @Test
  void maxSlowDefaultsToAHundredPercentBehindAnL7Balancer() {
    assertThat(parse("drill --front=requests").maxSlowPercent()).isEqualTo(100);
    assertThat(parse("drill --front=requests --max-slow=50").maxSlowPercent()).isEqualTo(50);
    assertThat(parse("drill --front=connections").maxSlowPercent()).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      drill --faults=fire   | must be one of [follower-killed, leader-killed,
      drill --faults=,      | --faults
      drill --members=2     | a drill needs at least 3 members, but --members was 2
      drill --length=0s     | --length must be positive
      drill --limit=0s      | --limit must be positive
      drill --wait=0s       | --wait must be positive
      drill --limit=5       | must be a duration such as 5s
      drill --max-failed=-1 | --max-failed must be at least 0, but was -1
      drill --max-slow=-1   | --max-slow must be from 0 to 100, but was -1
      drill --max-slow=101  | --max-slow must be from 0 to 100, but was 101
      drill --clients=0     | --clients must be at least 1, but was 0
      --limit=5s            | unknown flag --limit
      """)
  void badFlagsAreRefused(String arguments, String reason) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  private static DrillSettings parse(String arguments) {
    var invocation = new Invocation(List.of(arguments.split(" ", -1)), Map.of());
    invocation.parse();
    return invocation.drillSettings().orElseThrow();
  }
}
