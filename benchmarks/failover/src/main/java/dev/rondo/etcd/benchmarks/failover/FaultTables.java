package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Collects the rounds, and prints a table for each {@link FaultFigure}. A table has a row for each
 * scenario, and a column for each front and size, with all clients in a cell. If that would be only
 * one column, each client has its own.
 */
final class FaultTables {
  private final Map<String, List<Party>> columns = new LinkedHashMap<>();
  private final RoundResults<String, Party, PartyResult> results = new RoundResults<>();
  private final Map<String, List<ProcessorLoad>> loads = new LinkedHashMap<>();

  FaultTables(FaultSettings settings, List<Party> parties) {
    for (Party party : parties) {
      String size = settings.sizes.size() > 1 ? ", " + party.valueBytes() + " B" : "";
      columns.computeIfAbsent(party.front() + size, any -> new ArrayList<>()).add(party);
    }
  }

  void add(String row, FaultRound.RoundReport round) {
    round.results().forEach((party, result) -> results.add(row, party, result));
    loads.computeIfAbsent(row, any -> new ArrayList<>()).add(round.load());
  }

  String markdown() {
    List<String> clients =
        columns.values().iterator().next().stream().map(party -> party.process().name()).toList();
    StringBuilder text =
        new StringBuilder(
            columns.size() > 1 ? "A cell has " + String.join(" / ", clients) + ". " : "");
    text.append("Bold marks a significant lead, and † a time that varies too much to rank.\n")
        .append(loadTable());
    FaultFigure.ALL.forEach(
        figure -> text.append(table(figure, columns.size() > 1 ? columns.keySet() : clients)));
    return text.toString();
  }

  /** Returns nothing if no client has this figure. */
  private String table(FaultFigure figure, Collection<String> headings) {
    var table = new MarkdownTable(List.of("fault"), headings);
    boolean hasFigures = false;
    for (String row : results.rows()) {
      List<String> cells = new ArrayList<>();
      for (List<Party> column : columns.values()) {
        List<String> clients =
            figure.cells().apply(column.stream().map(party -> results.rounds(row, party)).toList());
        hasFigures |= !clients.stream().allMatch(FaultFigure.NONE::equals);
        cells.addAll(columns.size() > 1 ? List.of(String.join(" / ", clients)) : clients);
      }
      table.row(List.of(row), cells);
    }
    return hasFigures ? table.under(figure.caption()) : "";
  }

  private String loadTable() {
    var table =
        new MarkdownTable(
            List.of("fault"),
            List.of(
                "the benchmark, before the fault",
                "the machine, before the fault",
                "the machine, from the fault on"));
    loads.forEach(
        (row, rounds) ->
            table.row(
                List.of(row),
                Stream.<ToDoubleFunction<ProcessorLoad>>of(
                        ProcessorLoad::own, ProcessorLoad::healthy, ProcessorLoad::faulty)
                    .map(
                        load ->
                            Spread.of(
                                    rounds.stream()
                                        .mapToDouble(load)
                                        .map(share -> 100 * share)
                                        .toArray())
                                .cell("%.0f", ""))
                    .toList()));
    return table.under(
        "The load of all processors in %, (least..greatest). Near 100, the times say more about the machine than about the clients");
  }
}
