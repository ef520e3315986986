package dev.rondo.etcd.benchmarks.slow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowTablesTest {
  private final SlowTables tables = new SlowTables();

  @Test
  void showsTheMediansOfTheRoundsAndJudgesOnlyRondo() {
    tables.add(SlowRow.LATE_30, "Go", new SlowFigures(1000, 0.2, 4, 31, 0.3, 1));
    tables.add(SlowRow.LATE_30, "Go", new SlowFigures(9000, 0.9, 5, 39, 0.4, 0));
    tables.add(SlowRow.LATE_30, "Go", new SlowFigures(2000, 0.3, 9, 32, 0.1, 2));

    assertThat(tables.markdown())
        .endsWith(
            "| answers 30 ms late | Go | 2000 | **0.30** (0.20..0.90) | 5.0 ms"
                + " | **32.0 ms** (31.0..39.0) | 30.0 % | 3 |  |\n");
  }

  @ParameterizedTest
  @CsvSource({"0.9, 17, met", "0.89, 17, missed", "0.9, 17.1, missed"})
  void judgesTheReadsAndThePercentile(double share, double slowP99, String verdict) {
    tables.add(SlowRow.THROTTLED, "Rondo", new SlowFigures(1000, share, 6, slowP99, 0, 0));

    assertThat(tables.markdown()).endsWith("| " + verdict + " |\n");
  }

  @ParameterizedTest
  @CsvSource({"1.2, met", "1.21, missed"})
  void judgesTheMeanAtADistance(double ratio, String verdict) {
    var figures = new DistanceFigures(List.of(1.0, 3.0, 31.0), ratio, ratio, 1, 0);

    tables.add(SlowRow.SERIALIZABLE, "Rondo", figures);

    assertThat(tables.markdown())
        .contains("| serializable | Rondo | 1.00 / 3.00 / 31.00 ms |")
        .endsWith("| " + verdict + " |\n");
  }
}
