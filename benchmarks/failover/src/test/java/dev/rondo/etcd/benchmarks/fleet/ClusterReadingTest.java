package dev.rondo.etcd.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterReadingTest {
  @Test
  void aRestartedMemberCountsFromZero() {
    var before = new ClusterReading(Map.of(1L, process(5, 50, 2), 2L, process(9, 90, 2)), 10);
    var after = new ClusterReading(Map.of(1L, process(7, 70, 3), 3L, process(1, 10, 1)), 14);

    ClusterReading gained = after.since(before);

    assertThat(gained.cpuSeconds()).isEqualTo(3);
    assertThat(gained.requests()).isEqualTo(30);
    assertThat(gained.logLines()).isEqualTo(4);
    assertThat(gained.largestShareOfWatches()).isEqualTo(0.75);
  }

  private static ProcessReading process(double cpuSeconds, double reads, double watches) {
    return new ProcessReading(cpuSeconds, Map.of("Range", reads), watches);
  }
}
