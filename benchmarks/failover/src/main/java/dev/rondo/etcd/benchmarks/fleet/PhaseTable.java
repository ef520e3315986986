package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The table of one phase: a row for each figure, and a column for each client. */
final class PhaseTable {
  /** A method gets a row if it has at least this many requests per client in some round. */
  private static final double NOTABLE_REQUESTS = 0.2;

  private final int size;
  private final FleetPhase phase;
  private final Map<String, List<PhaseFigures>> roundsByClient = new TreeMap<>();

  PhaseTable(int size, FleetPhase phase) {
    this.size = size;
    this.phase = phase;
  }

  void add(String client, PhaseFigures figures) {
    roundsByClient.computeIfAbsent(client, key -> new ArrayList<>()).add(figures);
  }

  String markdown() {
    var table = new MarkdownTable(List.of(""), roundsByClient.keySet());
    if (phase == FleetPhase.READS) {
      addRow(table, "median read, ms", "%.1f", round -> percentile(round.readMillis(), 50));
      addRow(table, "99th percentile, ms", "%.1f", round -> percentile(round.readMillis(), 99));
    }
    if (!phase.isIdle()) {
      addRow(table, "all at work, s", "%.1f", PhaseTable::atWork);
    }
    if (phase.isFault()) {
      addRow(
          table,
          "of these after the marker, s",
          "%.1f",
          round -> atWork(round) - seconds(round.marked()));
    }
    addCosts(table);
    return "\n### %d clients: %s\n\n%s".formatted(size, phase.title(), table);
  }

  private static double atWork(PhaseFigures round) {
    return round.atWork().map(PhaseTable::seconds).orElse(Double.POSITIVE_INFINITY);
  }

  private static double percentile(List<Double> sorted, int percent) {
    return sorted.get(sorted.size() * percent / 100);
  }

  private void addCosts(MarkdownTable table) {
    addRow(table, "leases lost", "%.0f", PhaseFigures::leasesLost);
    addRow(
        table,
        "most watches at one member, %",
        "%.0f",
        round -> 100 * round.etcd().largestShareOfWatches());
    addRow(table, "length of the phase, s", "%.1f", round -> seconds(round.length()));
    addRow(table, "clients' CPU, s", "%.1f", round -> seconds(round.clientCpu()));
    addRow(table, "clients' threads", "%.0f", PhaseFigures::clientThreads);
    addRow(table, "etcd's CPU, s", "%.2f", round -> round.etcd().cpuSeconds());
    addRow(table, "etcd's log lines", "%.0f", round -> (double) round.etcd().logLines());
    addRow(table, "requests per client", "%.1f", round -> round.etcd().requests() / size);
    for (String method : notableMethods()) {
      addRow(table, "`" + method + "`", "%.1f", round -> round.etcd().requests(method) / size);
    }
  }

  private List<String> notableMethods() {
    return roundsByClient.values().stream()
        .flatMap(List::stream)
        .map(PhaseFigures::etcd)
        .flatMap(
            etcd ->
                etcd.methods().filter(method -> etcd.requests(method) >= NOTABLE_REQUESTS * size))
        .distinct()
        .sorted()
        .toList();
  }

  private void addRow(
      MarkdownTable table, String title, String format, ToDoubleFunction<PhaseFigures> figure) {
    table.row(
        List.of(title),
        roundsByClient.values().stream()
            .map(rounds -> cell(format, rounds.stream().mapToDouble(figure).toArray()))
            .toList());
  }

  /** A single round has no range. A fleet that was given up has an infinite time. */
  static String cell(String format, double[] rounds) {
    String text =
        rounds.length == 1
            ? MarkdownTable.figure(format, rounds[0])
            : Spread.of(rounds).cell(format, "");
    return text.replace("Infinity", "given up");
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }
}
