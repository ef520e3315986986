package dev.rondo.etcd.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MarginalCostTest {
  private final MarginalCost cost = new MarginalCost(List.of(10, 110));

  @Test
  void excludesEtcdsBaseLoadFromTheCostPerClient() {
    cost.addIdle("Rondo", 0, 10, idle(10, 0.7, 150));
    cost.addIdle("Rondo", 0, 110, idle(20, 5.4, 3_100));

    assertThat(cost.markdown())
        .contains(
            "| etcd's CPU for one more client, ms per second | 2.00 |",
            "| requests of one more client, per second | 1.40 |",
            "| the rest of etcd's CPU, ms per second | 50.00 |");
  }

  @Test
  void fleetsOfDifferentRoundsAreNotCompared() {
    cost.addIdle("Rondo", 0, 10, idle(10, 0.7, 150));
    cost.addIdle("Rondo", 1, 110, idle(10, 2.7, 1_550));

    assertThat(cost.markdown()).isEmpty();
  }

  private static PhaseFigures idle(int seconds, double cpuSeconds, double requests) {
    var etcd =
        new ClusterReading(
            Map.of(1L, new ProcessReading(cpuSeconds, Map.of("Range", requests), 1)), 0);
    return new PhaseFigures(
        Duration.ofSeconds(seconds),
        Duration.ZERO,
        Optional.empty(),
        0,
        etcd,
        Duration.ZERO,
        0,
        List.of());
  }
}
