package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.MedianInterval;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RankingTest {
  private static final double[] QUICK = {1, 1, 1, 1, 1, 1, 1, 1, 1};

  @Test
  void highlightsAllClientsExceptThoseThatAreSlowerInEightOfNineRounds() {
    double[] slow = {0, 8, 8, 8, 8, 8, 8, 8, 8};

    assertThat(Ranking.cells(List.of(slow, QUICK, QUICK)))
        .containsExactly("8.0", "**1.0**", "**1.0**");
  }

  @Test
  void beingSlowerInSevenOfNineRoundsIsNotSignificant() {
    double[] oftenSlow = {0, 0, 8, 8, 8, 8, 8, 8, 8};

    assertThat(Ranking.cells(List.of(oftenSlow, QUICK))).containsExactly("8.0†", "1.0");
  }

  @Test
  void fiveRoundsAreTooFewForARanking() {
    assertThat(Ranking.cells(List.of(new double[] {8, 8, 8, 8, 8}, new double[5])))
        .containsExactly("8.0", "0.0");
  }

  @Test
  void theMedianIntervalOfAHundredRoundsSpansRanksFortyToSixtyOne() {
    assertThat(MedianInterval.of(IntStream.rangeClosed(1, 100).asDoubleStream().toArray()))
        .contains(new MedianInterval(40, 61));
  }
}
