package dev.rondo.etcd.benchmarks.watches;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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

  private WatchBenchmark() {}

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments,
        WatchBenchmarkSettings.USAGE,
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
    WatchBenchmarkSettings settings = new WatchBenchmarkSettings(options);
    WatchScores scores =
        settings.lineup().play(server, clients, children -> measure(settings, children));
    return WatchTable.of(scores, settings);
  }

  private static WatchScores measure(WatchBenchmarkSettings settings, List<Child> children)
      throws IOException {
    settings.lineup().tell("warming up");
    for (Child child : children) {
      measure(child, settings, new WatchScores());
      for (int i = 0; i < RAPID_TURNS && child.contestant().isJvm(); i++) {
        var unused = hear(child, settings, WatchKeys.RAPID, HEARERS);
      }
    }
    WatchScores scores = new WatchScores();
    List<Child> inTurn = new ArrayList<>(children);
    for (int i = 1; i <= settings.rounds(); i++) {
      settings.lineup().tell("round " + i);
      for (Child child : inTurn) {
        measure(child, settings, scores);
      }
      Collections.rotate(inTurn, 1);
    }
    return scores;
  }

  private static void measure(Child child, WatchBenchmarkSettings settings, WatchScores scores)
      throws IOException {
    String client = child.contestant().name();
    double[] created = numbers(child.ask("create " + settings.watches()));
    scores.add(client, Quantity.CREATION, created[0]);
    scores.add(client, Quantity.HEAP, created[1]);
    double[] flood = hear(child, settings, WatchKeys.FLOOD, 1);
    scores.add(client, Quantity.FLOOD, flood[0] * 1e9 / flood[1]);
    double[] paced = hear(child, settings, WatchKeys.PACED, HEARERS);
    scores.add(client, Quantity.PACED, paced[1] / 1e3 / paced[0]);
  }

  private static double[] hear(
      Child child, WatchBenchmarkSettings settings, String prefix, int count) throws IOException {
    return numbers(
        child.ask(
            String.join(
                " ",
                "hear",
                prefix,
                Integer.toString(count),
                Long.toString(settings.warmUpMillis()),
                Long.toString(settings.roundMillis()))));
  }

  private static double[] numbers(String answer) {
    return Arrays.stream(answer.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
  }
}
