package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.RoundResults;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one more client costs etcd: the difference between two fleets of a round. Dividing one
 * fleet's cost would count etcd's own idle work too.
 */
final class MarginalCost {
  private record FleetKey(String client, int round, int size) {}

  private final int small;
  private final int large;
  private final Map<FleetKey, PhaseFigures> idle = new LinkedHashMap<>();

  MarginalCost(List<Integer> sizes) {
    small = Collections.min(sizes);
    large = Collections.max(sizes);
  }

  void addIdle(String client, int round, int size, PhaseFigures figures) {
    idle.put(new FleetKey(client, round, size), figures);
  }

  /** Returns nothing unless some round has the idle phase of both sizes. */
  String markdown() {
    RoundResults<String, String, Double> results = new RoundResults<>();
    idle.forEach(
        (key, many) -> {
          PhaseFigures few = idle.get(new FleetKey(key.client(), key.round(), small));
          if (key.size() == large && large > small && few != null) {
            double cpu = (cpuMillis(many) - cpuMillis(few)) / (large - small);
            results.add("etcd's CPU for one more client, ms per second", key.client(), cpu);
            results.add(
                "requests of one more client, per second",
                key.client(),
                (requests(many) - requests(few)) / (large - small));
            results.add(
                "the rest of etcd's CPU, ms per second",
                key.client(),
                cpuMillis(few) - small * cpu);
          }
        });
    if (results.rows().isEmpty()) {
      return "";
    }
    Set<String> clients = results.clients(results.rows().iterator().next());
    var table = new MarkdownTable(List.of(""), clients);
    for (String row : results.rows()) {
      table.row(
          List.of(row),
          clients.stream()
              .map(
                  client ->
                      PhaseTable.cell("%.2f", results.figures(row, client, Double::doubleValue)))
              .toList());
    }
    return "\n### One more idle client, from fleets of %d and %d\n\n%s"
        .formatted(small, large, table);
  }

  private static double cpuMillis(PhaseFigures phase) {
    return 1e6 * phase.etcd().cpuSeconds() / phase.length().toMillis();
  }

  private static double requests(PhaseFigures phase) {
    return 1e3 * phase.etcd().requests() / phase.length().toMillis();
  }
}
