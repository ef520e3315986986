package dev.rondo.etcd.benchmarks.watches;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.Lineup;
import dev.rondo.etcd.benchmarks.TurnSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Starts the server and the clients, measures the clients in turn, and prints a table. In each
 * round, the clients are measured one after the other while the others are idle. Each round begins
 * with another client.
 */
public final class WatchBenchmark {
  private static final int HEARERS = 1_000;

  /** Without these, a round of single events mostly measures the JIT compiler. */
  private static final int RAPID_TURNS = 8;

  private static final String USAGE =
      """
      options:
        --rounds=7             rounds of each client
        --round-millis=5000    how long each listens, twice
        --warm-up-millis=2000  how long it does so before that is counted
        --watches=10000        how many idle watches are created
      """
          + Lineup.USAGE;

  private final TurnSettings turns = new TurnSettings(7, 5_000, 2_000);
  private final Lineup lineup = new Lineup();
  private int watches = 10_000;

  private WatchBenchmark(List<String> options) {
    turns
        .addTo(lineup.parser(USAGE))
        .on("--watches", option -> watches = option.number())
        .parse(options);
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
                    Contestant.built(folder, "server", "rondo-and-stub", "rondo.CannedWatchServer"),
                    Contestant.withEarlierRondo("rondo.RondoWatches", clients(folder)))));
  }

  private static List<Contestant> clients(Path folder) throws IOException {
    return Contestant.withGo(
        folder,
        "watches",
        Contestant.built(folder, Contestant.STUB, "rondo-and-stub", "rondo.StubWatches"),
        Contestant.built(folder, "stub with threads", "rondo-and-stub", "rondo.StubWatches")
            .withFlag("-Dbenchmark.threads=true"),
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoWatches"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdWatches"),
        Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmWatches"));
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
    WatchBenchmark benchmark = new WatchBenchmark(options);
    return benchmark.lineup.play(server, clients, benchmark::measure);
  }

  private String measure(List<Child> children) throws IOException {
    lineup.tell("warming up");
    for (Child child : children) {
      measure(child, new WatchTable());
      for (int i = 0; i < RAPID_TURNS && child.contestant().isJvm(); i++) {
        var unused = hear(child, WatchKeys.RAPID, HEARERS);
      }
    }
    WatchTable table = new WatchTable();
    for (int round = 0; round < turns.rounds(); round++) {
      lineup.tell("round " + (round + 1));
      for (Child child : TurnSettings.order(children, round)) {
        measure(child, table);
      }
    }
    return "%d idle watches; plaintext, loopback, %s; ratios are to the stub in the same round, (least..greatest).%n%n%s"
        .formatted(watches, turns, table.markdown());
  }

  private void measure(Child child, WatchTable table) throws IOException {
    String client = child.contestant().name();
    double[] created = numbers(child.ask("create " + watches));
    table.add(Quantity.CREATION, client, created[0]);
    table.add(Quantity.HEAP, client, created[1]);
    double[] flood = hear(child, WatchKeys.FLOOD, 1);
    table.add(Quantity.FLOOD, client, flood[0] * 1e9 / flood[1]);
    double[] paced = hear(child, WatchKeys.PACED, HEARERS);
    table.add(Quantity.PACED, client, paced[1] / 1e3 / paced[0]);
  }

  private double[] hear(Child child, String prefix, int count) throws IOException {
    return numbers(
        child.ask(
            "hear %s %s %s %s"
                .formatted(prefix, count, turns.warmUpMillis(), turns.roundMillis())));
  }

  private static double[] numbers(String answer) {
    return Arrays.stream(answer.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
  }
}
