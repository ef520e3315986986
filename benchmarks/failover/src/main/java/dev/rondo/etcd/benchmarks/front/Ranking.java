package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.MedianInterval;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Compares the times of clients that have met the same faults, and marks no order that is noise.
 */
final class Ranking {
  /** In seconds. Callers pause between their calls, so a smaller lead says nothing. */
  private static final double RESOLUTION = 0.05;

  private Ranking() {}

  /**
   * Returns the median of each client. Where some client is clearly slower than another, those that
   * are not are bold.
   *
   * @param clients the seconds of each client, in the order of the rounds
   */
  static List<String> cells(List<double[]> clients) {
    boolean hasOrder = clients.stream().anyMatch(client -> isBeaten(client, clients));
    return clients.stream()
        .map(client -> cell(client, hasOrder && !isBeaten(client, clients)))
        .toList();
  }

  private static String cell(double[] rounds, boolean isBold) {
    String median = String.format(Locale.ROOT, "%.1f", Spread.of(rounds).median());
    return isBold ? "**" + median + "**" : median;
  }

  private static boolean isBeaten(double[] client, List<double[]> clients) {
    return clients.stream().anyMatch(other -> isSlower(client, other));
  }

  private static boolean isSlower(double[] client, double[] other) {
    double[] lags =
        IntStream.range(0, client.length).mapToDouble(i -> client[i] - other[i]).toArray();
    return MedianInterval.of(lags).filter(lag -> lag.low() > RESOLUTION).isPresent();
  }
}
