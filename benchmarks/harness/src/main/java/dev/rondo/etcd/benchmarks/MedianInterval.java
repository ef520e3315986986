package dev.rondo.etcd.benchmarks;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The interval that contains the true median of some rounds with a probability of at least 95 %.
 * Like the sign test, it assumes only that the rounds are independent.
 */
public record MedianInterval(double low, double high) {
  private static final double RISK_ON_EACH_SIDE = 0.025;

  /** Returns the interval; empty for fewer than six rounds, which show nothing. */
  public static Optional<MedianInterval> of(double... rounds) {
    double[] sorted = rounds.clone();
    Arrays.sort(sorted);
    int rank = rankOfLowEnd(sorted.length);
    return rank == 0
        ? Optional.empty()
        : Optional.of(new MedianInterval(sorted[rank - 1], sorted[sorted.length - rank]));
  }

  /** Adds up the binomial probabilities that 0, 1, 2… rounds are below the true median. */
  private static int rankOfLowEnd(int rounds) {
    int below = 0;
    double logOfProbability = rounds * Math.log(0.5);
    double risk = Math.exp(logOfProbability);
    while (risk <= RISK_ON_EACH_SIDE) {
      logOfProbability += Math.log((rounds - below) / (below + 1.0));
      risk += Math.exp(logOfProbability);
      below++;
    }
    return below;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "[%.2f, %.2f]", low, high);
  }
}
