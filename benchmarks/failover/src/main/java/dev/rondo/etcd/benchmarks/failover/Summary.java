package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Spread;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;

/**
 * The results of one client in one row: the medians of all rounds, but the sums of calls, so that 0
 * means never.
 */
record Summary(
    int failedReads,
    int failedWrites,
    int unknownWrites,
    double readGap,
    double allReadersGap,
    double writeGap,
    double usedAgain,
    double throughput,
    int appliedTwice) {
  static Summary of(List<Figures> rounds) {
    return new Summary(
        sum(rounds, Figures::failedReads),
        sum(rounds, Figures::failedWrites),
        sum(rounds, Figures::unknownWrites),
        median(rounds, Figures::readGap),
        median(rounds, Figures::allReadersGap),
        median(rounds, Figures::writeGap),
        median(rounds, Figures::usedAgain),
        median(rounds, Figures::throughput),
        sum(rounds, Figures::appliedTwice));
  }

  private static double median(List<Figures> rounds, ToDoubleFunction<Figures> figure) {
    return Spread.of(rounds.stream().mapToDouble(figure).toArray()).median();
  }

  private static int sum(List<Figures> rounds, ToIntFunction<Figures> calls) {
    return rounds.stream().mapToInt(calls).sum();
  }
}
