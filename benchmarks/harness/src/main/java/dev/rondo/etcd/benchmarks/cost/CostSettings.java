package dev.rondo.etcd.benchmarks.cost;

import dev.rondo.etcd.benchmarks.Lineup;
import java.util.List;

/** The settings of a run, parsed from the command line. */
final class CostSettings {
  static final String USAGE =
      """
      options:
        --rounds=11            rounds of each client in each cell
        --round-millis=1000    how long each lasts
        --warm-up-millis=1500  how long each client runs each cell first, twice
        --in-flight=1,64,512   how many calls at a time
        --cells=TEXT,TEXT      only the cells that contain one of these, such as async or "get 64"
      """
          + Lineup.USAGE;

  private int rounds = 11;
  private long roundMillis = 1000;
  private long warmUpMillis = 1500;
  private List<Integer> inFlight = List.of(1, 64, 512);
  private List<String> wantedCells = List.of("");
  private final Lineup lineup = new Lineup();

  CostSettings(List<String> options) {
    lineup
        .parser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> roundMillis = option.number())
        .on("--warm-up-millis", option -> warmUpMillis = option.number())
        .on("--in-flight", option -> inFlight = option.numbers())
        .on("--cells", option -> wantedCells = option.list())
        .parse(options);
  }

  int rounds() {
    return rounds;
  }

  long roundMillis() {
    return roundMillis;
  }

  long warmUpMillis() {
    return warmUpMillis;
  }

  List<Cell> cells() {
    return Cell.all(inFlight).stream()
        .filter(cell -> wantedCells.stream().anyMatch(cell.toString()::contains))
        .toList();
  }

  Lineup lineup() {
    return lineup;
  }
}
