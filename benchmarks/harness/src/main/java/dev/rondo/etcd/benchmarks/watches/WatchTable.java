package dev.rondo.etcd.benchmarks.watches;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.ArrayList;
import java.util.List;

/** Formats the measurements in Markdown, with the goals that Rondo missed. */
final class WatchTable {
  private final RoundResults<Quantity, String, Double> results = new RoundResults<>();

  void add(Quantity quantity, String client, double value) {
    results.add(quantity, client, value);
  }

  String markdown() {
    var table =
        new MarkdownTable(
            List.of("what", "client"), List.of("figure", "to the stub's", "goal for Rondo"));
    List<String> missed = new ArrayList<>();
    for (Quantity quantity : results.rows()) {
      for (String client : results.clients(quantity)) {
        boolean isRondo = client.equals(Contestant.RONDO);
        double median = results.median(quantity, client, Double::doubleValue);
        Spread ratio =
            Spread.of(results.ratios(quantity, client, Contestant.STUB, Double::doubleValue));
        table.row(
            List.of(quantity.title(), client),
            List.of(
                quantity.text(median),
                client.equals(Contestant.STUB) || !quantity.isRatio() ? "" : ratio.cell("%.2f", ""),
                isRondo ? quantity.goal() : ""));
        if (isRondo && !quantity.isKept(quantity.isRatio() ? ratio.median() : median)) {
          missed.add(quantity.title());
        }
      }
    }
    return "%s%nRondo's goals: %s.%n"
        .formatted(table, missed.isEmpty() ? "all reached" : "missed in " + missed);
  }
}
