package dev.rondo.etcd.benchmarks.cost;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Starts the server and the clients, measures the clients in turn, and prints a table. In each
 * round of a cell, the clients are measured one after the other while the others are idle. Each
 * round begins with another client, so that other load on the machine affects all clients alike.
 */
public final class Benchmark {
  private Benchmark() {}

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments,
        CostSettings.USAGE,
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
    CostSettings costSettings = new CostSettings(options);
    Scores scores =
        costSettings.lineup().play(server, clients, children -> measure(costSettings, children));
    return CostTable.of(scores, costSettings);
  }

  /**
   * Measures all cells. Warms up on all cells first, so that the first cell runs the same compiled
   * code as the last.
   */
  private static Scores measure(CostSettings costSettings, List<Child> children)
      throws IOException {
    for (Cell cell : costSettings.cells()) {
      costSettings.lineup().tell("warming up on " + cell);
      warmUp(costSettings, cell, children);
    }
    Scores scores = new Scores();
    for (Cell cell : costSettings.cells()) {
      costSettings.lineup().tell(cell.toString());
      warmUp(costSettings, cell, children);
      List<Child> inTurn = new ArrayList<>(children);
      for (int i = 0; i < costSettings.rounds(); i++) {
        for (Child child : inTurn) {
          Measurement measured = measure(child, cell, costSettings.roundMillis());
          scores.add(cell, child.contestant().name(), measured);
        }
        Collections.rotate(inTurn, 1);
      }
    }
    return scores;
  }

  private static void warmUp(CostSettings costSettings, Cell cell, List<Child> children)
      throws IOException {
    for (Child child : children) {
      var unused = measure(child, cell, costSettings.warmUpMillis());
    }
  }

  private static Measurement measure(Child child, Cell cell, long millis) throws IOException {
    return Measurement.parse(child.ask(millis + " " + cell));
  }
}
