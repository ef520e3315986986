package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.MedianInterval;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Compares the times of clients that have met the same faults, and marks no order that is noise.
 */
final class Ranking {
  /** In seconds. A smaller lead may come from when the calls were due. */
  private static final double RESOLUTION = 0.05;

  /** In seconds. A median that is further behind is no lead, whatever single rounds show. */
  private static final double FAR_BEHIND = 1;

  private Ranking() {}

  /**
   * Returns the median of each client. Where some client is clearly slower than another, those that
   * are not are bold. A † marks a median that is far behind, but varies too much to rank.
   *
   * @param clients the seconds of each client, in the order of the rounds
   */
  static List<String> cells(List<double[]> clients) {
    return clients.stream().map(client -> cell(client, clients)).toList();
  }

  private static String cell(double[] client, List<double[]> clients) {
    double median = Spread.of(client).median();
    String text = MarkdownTable.figure("%.1f", median);
    if (MedianInterval.of(client).isEmpty() || isBeaten(client, clients)) {
      return text;
    }
    if (clients.stream().anyMatch(other -> median - Spread.of(other).median() > FAR_BEHIND)) {
      return text + "†";
    }
    return clients.stream().anyMatch(other -> isBeaten(other, clients)) ? "**" + text + "**" : text;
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
