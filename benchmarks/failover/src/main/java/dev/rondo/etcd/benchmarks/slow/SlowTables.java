package dev.rondo.etcd.benchmarks.slow;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;

/** Collects the figures of all rounds, and prints their medians. Not thread-safe. */
final class SlowTables {
  private static final double LEAST_SHARE = 0.9;
  private static final double P99_FACTOR = 2;
  private static final double P99_SLACK_MILLIS = 5;
  private static final double GREATEST_RATIO = 1.2;

  private static final String SLOW_HEAD =
      """
      | a follower | client | healthy reads a second | reads, of healthy | 99th percentile, healthy | with the fault \
      | answered by that follower | failed | goal |
      |---|---|--:|--:|--:|--:|--:|--:|---|
      """;
  private static final String DISTANCE_HEAD =
      """
      | reads | client | mean with one endpoint, 0 / 2 / 30 ms away | with all three | mean, of the best | median, of the best \
      | failed | goal |
      |---|---|--:|--:|--:|--:|--:|---|
      """;

  private record RowAndClient(SlowRow row, String client) {}

  private final Map<RowAndClient, List<SlowFigures>> slow = new LinkedHashMap<>();
  private final Map<RowAndClient, List<DistanceFigures>> distant = new LinkedHashMap<>();

  void add(SlowRow row, String client, SlowFigures figures) {
    slow.computeIfAbsent(new RowAndClient(row, client), key -> new ArrayList<>()).add(figures);
  }

  void add(SlowRow row, String client, DistanceFigures figures) {
    distant.computeIfAbsent(new RowAndClient(row, client), key -> new ArrayList<>()).add(figures);
  }

  /** Returns the tables in Markdown, each after an empty line. */
  String markdown() {
    return table(SLOW_HEAD, slow, SlowTables::slowCells)
        + table(DISTANCE_HEAD, distant, SlowTables::distanceCells);
  }

  private static <F> String table(
      String head, Map<RowAndClient, List<F>> lines, BiFunction<String, List<F>, String> cells) {
    if (lines.isEmpty()) {
      return "";
    }
    var table = new StringBuilder("\n" + head);
    lines.forEach(
        (key, rounds) ->
            table.append(
                "| %s | %s | %s |\n"
                    .formatted(key.row(), key.client(), cells.apply(key.client(), rounds))));
    return table.toString();
  }

  private static String slowCells(String client, List<SlowFigures> rounds) {
    Spread share = spread(rounds, SlowFigures::share);
    double healthyP99 = spread(rounds, SlowFigures::healthyP99).median();
    Spread slowP99 = spread(rounds, SlowFigures::slowP99);
    boolean isMet =
        share.median() >= LEAST_SHARE
            && slowP99.median() <= P99_FACTOR * healthyP99 + P99_SLACK_MILLIS;
    return String.format(
        Locale.ROOT,
        "%.0f | %s | %.1f ms | %s | %.1f %% | %d | %s",
        spread(rounds, SlowFigures::healthyPerSecond).median(),
        share.cell("%.2f", ""),
        healthyP99,
        slowP99.cell("%.1f", " ms"),
        100 * spread(rounds, SlowFigures::atSlowMember).median(),
        rounds.stream().mapToLong(SlowFigures::failed).sum(),
        verdict(client, isMet));
  }

  private static String distanceCells(String client, List<DistanceFigures> rounds) {
    Spread ratio = spread(rounds, DistanceFigures::meanRatio);
    return String.format(
        Locale.ROOT,
        "%.2f / %.2f / %.2f ms | %.2f ms | %s | %.2f | %d | %s",
        spread(rounds, round -> round.singleMeans().get(0)).median(),
        spread(rounds, round -> round.singleMeans().get(1)).median(),
        spread(rounds, round -> round.singleMeans().get(2)).median(),
        spread(rounds, DistanceFigures::mean).median(),
        ratio.cell("%.2f", ""),
        spread(rounds, DistanceFigures::medianRatio).median(),
        rounds.stream().mapToLong(DistanceFigures::failed).sum(),
        verdict(client, ratio.median() <= GREATEST_RATIO));
  }

  private static <F> Spread spread(List<F> rounds, ToDoubleFunction<F> figure) {
    return Spread.of(rounds.stream().mapToDouble(figure).toArray());
  }

  private static String verdict(String client, boolean isMet) {
    if (!client.startsWith(Contestant.RONDO)) {
      return "";
    }
    return isMet ? "met" : "missed";
  }
}
