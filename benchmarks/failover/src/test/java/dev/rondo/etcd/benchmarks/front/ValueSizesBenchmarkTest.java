package dev.rondo.etcd.benchmarks.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Slow
@FullRun.Programs
@Timeout(180)
class ValueSizesBenchmarkTest {
  @Test
  void comparesEachSizeWithTheFirst() throws Exception {
    var options =
        List.of(
            "--sizes=100,500000", "--faults=follower-frozen", "--rounds=1", "--fault-seconds=1");
    var output = new StringBuilder();

    new ValueSizesBenchmark(options).run(output::append);

    assertThat(output)
        .contains("| fault | 100 B, 50/s | 500000 B, 4/s |")
        .containsPattern("frozen( \\| [.\\d]+ / [.\\d]+ / [.\\d]+){2} \\|")
        .contains("| a follower is frozen | +0.00 / +0.00 / +0.00 |");
  }
}
