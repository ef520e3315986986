package dev.rondo.etcd.benchmarks.cost;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.Lineup;
import dev.rondo.etcd.benchmarks.TurnSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts the server and the clients, measures the clients in turn, and prints a table. In each
 * round of a cell, the clients are measured one after the other while the others are idle. Each
 * round begins with another client, so that other load on the machine affects all clients alike.
 */
public final class Benchmark {
  private static final String USAGE =
      """
      options:
        --rounds=11            rounds of each client in each cell
        --round-millis=1000    how long each lasts
        --warm-up-millis=1500  how long each client runs each cell first, twice
        --in-flight=1,64,512   how many calls at a time
        --cells=TEXT,TEXT      only the cells that contain one of these, such as async or "get 64"
      """
          + Lineup.USAGE;

  private final TurnSettings turns = new TurnSettings(11, 1_000, 1_500);
  private final Lineup lineup = new Lineup();
  private final List<Cell> cells;
  private List<Integer> inFlight = List.of(1, 64, 512);
  private List<String> wantedCells = List.of("");

  private Benchmark(List<String> options) {
    turns
        .addTo(lineup.parser(USAGE))
        .on("--in-flight", option -> inFlight = option.numbers())
        .on("--cells", option -> wantedCells = option.list())
        .parse(options);
    List<Cell> all = Cell.all(inFlight);
    for (String wanted : wantedCells) {
      if (all.stream().noneMatch(cell -> cell.toString().contains(wanted))) {
        throw new IllegalArgumentException("--cells must be parts of " + all + ", was " + wanted);
      }
    }
    cells =
        all.stream()
            .filter(cell -> wantedCells.stream().anyMatch(cell.toString()::contains))
            .toList();
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments,
        USAGE,
        (folder, options) ->
            System.out.print(
                run(
                    options,
                    server(folder),
                    Contestant.withEarlierRondo("rondo.RondoTarget", clients(folder)))));
  }

  private static Contestant server(Path folder) throws IOException {
    return Contestant.built(folder, "server", "rondo-and-stub", "rondo.CannedServer");
  }

  private static List<Contestant> clients(Path folder) throws IOException {
    return Contestant.withGo(
        folder,
        "cost",
        Contestant.overShadedGrpc(folder, Contestant.STUB, "rondo.StubTarget"),
        Contestant.overShadedGrpc(folder, "stub with threads", "rondo.StubWithThreads"),
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoTarget"),
        Contestant.rondoWithEpoll(folder, "rondo.RondoTarget"),
        Contestant.built(
            folder, "Rondo, Micrometer", "rondo-and-stub", "rondo.RondoWithMicrometer"),
        Contestant.jetcdOverRondo(folder, "jetcd.JetcdTarget"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdTarget"),
        Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmTarget"));
  }

  /**
   * Returns the table in Markdown.
   *
   * @param options as on the command line
   * @param server a program that prints its port and serves requests
   * @param clients the clients, including the stub
   */
  public static String run(List<String> options, Contestant server, List<Contestant> clients)
      throws IOException {
    Benchmark benchmark = new Benchmark(options);
    return benchmark.lineup.play(server, clients, benchmark::measure);
  }

  /**
   * Measures all cells. Warms up on all cells first, so that the first cell runs the same compiled
   * code as the last.
   */
  private String measure(List<Child> children) throws IOException {
    for (Cell cell : cells) {
      lineup.tell("warming up on " + cell);
      warmUp(cell, children);
    }
    CostTable table = new CostTable();
    for (Cell cell : cells) {
      lineup.tell(cell.toString());
      warmUp(cell, children);
      for (int round = 0; round < turns.rounds(); round++) {
        for (Child child : TurnSettings.order(children, round)) {
          table.add(cell, child.contestant().name(), measure(child, cell, turns.roundMillis()));
        }
      }
    }
    return table.markdown(turns);
  }

  private void warmUp(Cell cell, List<Child> children) throws IOException {
    for (Child child : children) {
      var unused = measure(child, cell, turns.warmUpMillis());
    }
  }

  private static Measurement measure(Child child, Cell cell, long millis) throws IOException {
    return Measurement.parse(child.ask(millis + " " + cell));
  }
}
