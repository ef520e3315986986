package dev.rondo.etcd.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.load.LoadReport;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThroughputTableTest {
  private final ThroughputTable table = new ThroughputTable();

  @Test
  void comparesWithTheFastestClientThatIsNotBasedOnRondo() {
    addRounds(ThroughputClient.RONDO, 2500, 2500, 2500);
    addRounds(ThroughputClient.BATCHING, 5000, 10_000, 12_000);
    addRounds(ThroughputClient.JETCD_OVER_RONDO, 9000, 9000, 9000);
    addRounds(ThroughputClient.JETCD, 1000, 1000, 4000);
    addRounds(ThroughputClient.GO, 1000, 2500, 2000);

    assertThat(table.markdown())
        .contains(
            "| put | 64 | Rondo, batching | 10,000 | **5.00** (4.00..6.00) | **4.00** (2.00..4.80) | 7.0 | 150 | 20 | 3 | 10 / 0 / 90 |",
            "| put | 64 | Go 3.7.4 | 2,000 | 1 |  | 7.0 | 750 | 100 | 3 |");
  }

  private void addRounds(ThroughputClient client, long... callsInASecond) {
    for (long calls : callsInASecond) {
      var report = new LoadReport(calls, 1_000_000_000, 200_000_000, 7_000_000, 30_000_000);
      var turn =
          new TurnFigures(
              report, Duration.ofMillis(1500), new MemberRequests(List.of(1000L, 0L, calls)));
      table.add(new LoadShape(LoadOperation.PUT, 64, 100), client, turn);
    }
  }
}
