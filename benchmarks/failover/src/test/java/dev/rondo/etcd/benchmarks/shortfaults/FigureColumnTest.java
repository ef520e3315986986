package dev.rondo.etcd.benchmarks.shortfaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FigureColumnTest {
  private final FigureColumn figures = new FigureColumn();

  @Test
  void combinesTheRounds() {
    for (int value : List.of(1, 9, 2)) {
      figures.addShare("share", value, 10);
      figures.addMedian("median", value);
      figures.addLongest("longest", value);
    }

    assertThat(figures.cells())
        .containsExactly(
            Map.entry("share", "12 of 30"),
            Map.entry("median", "2.0"),
            Map.entry("longest", "9.0"));
  }

  @Test
  void countsTheFailedPutsAfterTheFirstSecondOfAnOutageSeparately() {
    List<TimedCall> calls =
        List.of(
            call(CalledOperation.WRITE, 10_900, 13_000, /* hasSucceeded= */ false),
            call(CalledOperation.WRITE, 11_100, 13_000, /* hasSucceeded= */ false),
            call(CalledOperation.WRITE, 12_000, 15_000, /* hasSucceeded= */ true),
            call(CalledOperation.READ, 12_000, 16_500, /* hasSucceeded= */ false));

    NetworkScenarios.addOutage(figures, calls, TimeUnit.SECONDS.toNanos(10));

    assertThat(figures.cells().values()).containsExactly("2 of 3", "1 of 2", "4.5");
  }

  private static TimedCall call(
      CalledOperation operation, long startMillis, long endMillis, boolean hasSucceeded) {
    return new TimedCall(
        operation, startMillis * 1_000_000, endMillis * 1_000_000, hasSucceeded ? 1 : 0);
  }
}
