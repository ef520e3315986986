package dev.rondo.etcd.benchmarks.features;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.benchmarks.locks.LockWorker;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how long it takes to acquire and release a lock, alone and in a queue, on three members
 * of etcd. In each round, all clients have their turn.
 */
public final class LockBenchmark {
  private static final String USAGE =
      """
      options:
        --contenders=1,10,100  how many threads contend for the lock in each row
        --own-clients          gives each thread a client of its own, instead of one client for all
        --rounds=7             how often each row is measured
        --round-millis=2000    how long each turn lasts
      """;

  private static final String RONDO_PROGRAM = "rondo.RondoLocks";

  private List<Integer> contenderCounts = List.of(1, 10, 100);
  private boolean hasOwnClients;
  private int rounds = 7;
  private int millis = 2_000;

  LockBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--contenders", option -> contenderCounts = option.numbers())
        .flag("--own-clients", () -> hasOwnClients = true)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> millis = option.number())
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments,
        USAGE,
        (folder, options) -> System.out.print(new LockBenchmark(options).run(contestants(folder))));
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    return Contestant.withEarlierLibrary(
        folder,
        RONDO_PROGRAM,
        List.of(
            Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_PROGRAM),
            Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdLocks")));
  }

  /** Returns the table in Markdown. */
  String run(List<Contestant> clients) throws IOException {
    EtcdBackend backend = EtcdBackend.any();
    List<Child> children = new ArrayList<>();
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      for (Contestant client : clients) {
        List<String> flags = List.of("-D" + LockWorker.OWN_CLIENTS + "=" + hasOwnClients);
        Child child = Child.start(client, flags, String.join(",", cluster.endpoints()));
        children.add(child);
        child.answer(); // wait until it is ready
      }
      var table =
          new MarkdownTable(
              List.of("contenders", "client"),
              List.of("time for each holder", "heap for each contender"));
      for (int contenders : contenderCounts) {
        measure(children, contenders, table);
      }
      return table.under(
          "Three members of %s. Medians of %d rounds of %d ms, (least..greatest)"
              .formatted(backend, rounds, millis));
    } finally {
      children.forEach(Child::close);
    }
  }

  private void measure(List<Child> children, int contenders, MarkdownTable table)
      throws IOException {
    double[][] times = new double[children.size()][rounds];
    double[][] heaps = new double[children.size()][rounds];
    for (int round = -1; round < rounds; round++) { // the first one warms up
      for (Child child : TurnSettings.order(children, round + 1)) {
        int i = children.indexOf(child);
        String[] figures = child.ask("lock-" + i + " " + contenders + " " + millis).split(" ", -1);
        if (round >= 0) {
          times[i][round] = Double.parseDouble(figures[0]) / 1e6;
          heaps[i][round] = Double.parseDouble(figures[1]) / 1e3;
        }
      }
    }
    for (int i = 0; i < children.size(); i++) {
      table.row(
          List.of(contenders, children.get(i).contestant().name()),
          List.of(
              Spread.of(times[i]).cell("%.1f", " ms"), Spread.of(heaps[i]).cell("%.0f", " kB")));
    }
  }
}
