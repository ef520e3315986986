package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.MedianInterval;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;

/** Collects the turns of all rounds, and prints their medians. */
final class ThroughputTable {
  private static final List<String> FIGURES =
      List.of(
          "calls per second",
          "to the fastest other",
          "to plain Rondo",
          "p99, ms",
          "etcd's CPU, µs",
          "client's CPU, µs",
          "JIT, %",
          "at each member, %");

  private final RoundResults<LoadShape, ThroughputClient, TurnFigures> results =
      new RoundResults<>();

  void add(LoadShape row, ThroughputClient client, TurnFigures turn) {
    results.add(row, client, turn);
  }

  String markdown() {
    var table = new MarkdownTable(List.of("call", "callers", "client"), FIGURES);
    for (LoadShape row : results.rows()) {
      for (ThroughputClient client : results.clients(row)) {
        table.row(List.of(row.operation(), row.callers(), client.title()), figures(row, client));
      }
    }
    return table.toString();
  }

  private List<String> figures(LoadShape row, ThroughputClient client) {
    boolean hasPlain = !client.isOther() && results.clients(row).contains(ThroughputClient.RONDO);
    BiFunction<String, ToDoubleFunction<TurnFigures>, String> median =
        (format, figure) -> String.format(Locale.ROOT, format, results.median(row, client, figure));
    return List.of(
        median.apply("%,.0f", TurnFigures::callsPerSecond),
        fastestOther(row).map(other -> ratio(row, client, other)).orElse(""),
        hasPlain ? ratio(row, client, ThroughputClient.RONDO) : "",
        median.apply("%.1f", TurnFigures::p99Millis),
        median.apply("%.0f", TurnFigures::etcdMicrosPerCall),
        median.apply("%.0f", TurnFigures::clientMicrosPerCall),
        median.apply("%.0f", TurnFigures::jitPercent),
        results.rounds(row, client).stream()
            .map(TurnFigures::requests)
            .reduce(MemberRequests::plus)
            .orElseThrow()
            .shares());
  }

  /** Returns the other client with the highest median, if one took part. */
  private Optional<ThroughputClient> fastestOther(LoadShape row) {
    return results.clients(row).stream()
        .filter(ThroughputClient::isOther)
        .max(
            Comparator.comparingDouble(
                client -> results.median(row, client, TurnFigures::callsPerSecond)));
  }

  /** Compares the calls per second within each round. */
  private String ratio(LoadShape row, ThroughputClient client, ThroughputClient base) {
    if (client == base) {
      return "1";
    }
    double[] ratios = results.ratios(row, client, base, TurnFigures::callsPerSecond);
    return Spread.of(ratios).cell("%.2f", "")
        + MedianInterval.of(ratios).map(interval -> " " + interval).orElse("");
  }
}
