package dev.rondo.etcd.benchmarks.fleet;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the figures of all rounds, in one table for each size and phase. */
final class FleetTables {
  private final Map<Integer, Map<FleetPhase, PhaseTable>> bySize = new TreeMap<>();

  void add(int size, FleetPhase phase, String client, PhaseFigures figures) {
    bySize
        .computeIfAbsent(size, key -> new EnumMap<>(FleetPhase.class))
        .computeIfAbsent(phase, key -> new PhaseTable(size, phase))
        .add(client, figures);
  }

  String markdown() {
    return bySize.values().stream()
        .flatMap(tables -> tables.values().stream())
        .map(PhaseTable::markdown)
        .collect(Collectors.joining());
  }
}
