package dev.rondo.etcd.benchmarks.front;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table in Markdown with a column for each front. */
final class FrontTable {
  private final String corner;
  private final Set<FrontKind> fronts;
  private final Map<String, Map<FrontKind, String>> rows = new LinkedHashMap<>();

  FrontTable(String corner, Set<FrontKind> fronts) {
    this.corner = corner;
    this.fronts = fronts;
  }

  /** Adds a figure to a cell. Slashes separate the figures of one cell. */
  void add(String row, FrontKind front, String figure) {
    rows.computeIfAbsent(row, any -> new EnumMap<>(FrontKind.class))
        .merge(front, figure, (before, next) -> before + " / " + next);
  }

  /** Returns the caption and the table, each after an empty line. */
  String under(String caption) {
    StringBuilder table = new StringBuilder("\n" + caption + ":\n\n");
    table.append(line(corner, fronts.stream().map(FrontKind::toString)));
    table.append("|---|").append("--:|".repeat(fronts.size())).append('\n');
    rows.forEach(
        (row, cells) ->
            table.append(line(row, fronts.stream().map(front -> cells.getOrDefault(front, "")))));
    return table.toString();
  }

  static String line(String first, Stream<String> cells) {
    return cells.collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
  }
}
