package dev.rondo.etcd.benchmarks.cost;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.TurnSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Formats the measurements in Markdown, with the limits that Rondo exceeds. */
final class CostTable {
  private static final double CPU_LIMIT = 1.2;
  private static final double BYTES_LIMIT = 0.85;
  private static final double THROUGHPUT_LIMIT = 0.95;

  private final RoundResults<Cell, String, Measurement> results = new RoundResults<>();

  void add(Cell cell, String client, Measurement measured) {
    results.add(cell, client, measured);
  }

  String markdown(TurnSettings turns) {
    var table =
        new MarkdownTable(
            List.of("call", "in flight", "client"),
            List.of("CPU per call", "bytes per call", "calls per second"));
    for (Cell cell : results.rows()) {
      String call = (cell.style() + " " + cell.operation()).toLowerCase(Locale.ROOT);
      for (String client : results.clients(cell)) {
        table.row(
            List.of(call, cell.inFlight(), client),
            List.of(
                text(cell, client, "%.1f µs", Measurement::cpuMicrosPerCall),
                text(cell, client, "%.0f", Measurement::bytesPerCall),
                text(cell, client, "%.0f", Measurement::callsPerSecond)));
      }
    }
    List<String> missed =
        results.rows().stream().flatMap(cell -> missedLimits(cell).stream()).toList();
    return String.format(
        Locale.ROOT,
        "Plaintext, loopback, %s. The stub's are absolute; the others are ratios to the stub in the same round, (least..greatest).%n%n%s%n"
            + "Rondo's limits (CPU at most %.2f, bytes at most %.2f, calls at least %.2f): %s.%n",
        turns,
        table,
        CPU_LIMIT,
        BYTES_LIMIT,
        THROUGHPUT_LIMIT,
        missed.isEmpty() ? "all kept" : "missed in " + String.join(", ", missed));
  }

  private String text(
      Cell cell, String client, String format, ToDoubleFunction<Measurement> quantity) {
    return client.equals(Contestant.STUB)
        ? MarkdownTable.figure(format, results.median(cell, client, quantity))
        : ratio(cell, client, quantity).cell("%.2f", "");
  }

  private Spread ratio(Cell cell, String client, ToDoubleFunction<Measurement> quantity) {
    return Spread.of(results.ratios(cell, client, Contestant.STUB, quantity));
  }

  private List<String> missedLimits(Cell cell) {
    List<String> missed = new ArrayList<>();
    if (!results.clients(cell).contains(Contestant.RONDO)) {
      return missed;
    }
    if (ratio(cell, Contestant.RONDO, Measurement::cpuMicrosPerCall).median() > CPU_LIMIT) {
      missed.add(cell + " (CPU)");
    }
    if (ratio(cell, Contestant.RONDO, Measurement::bytesPerCall).median() > BYTES_LIMIT) {
      missed.add(cell + " (bytes)");
    }
    if (ratio(cell, Contestant.RONDO, Measurement::callsPerSecond).median() < THROUGHPUT_LIMIT) {
      missed.add(cell + " (calls)");
    }
    return missed;
  }
}
