package dev.rondo.etcd.benchmarks.features;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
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
        --rounds=7           how often each row is measured
        --round-millis=2000  how long each turn lasts
      """;

  private static final List<Integer> CONTENDERS = List.of(1, 10, 100);

  private int rounds = 7;
  private int millis = 2_000;

  LockBenchmark(List<String> options) {
    new OptionParser(USAGE)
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
    return List.of(
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoLocks"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdLocks"));
  }

  /** Returns the table in Markdown. */
  String run(List<Contestant> clients) throws IOException {
    EtcdBackend backend = EtcdBackend.any();
    List<Child> children = new ArrayList<>();
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      for (Contestant client : clients) {
        Child child = Child.start(client, List.of(), String.join(",", cluster.endpoints()));
        children.add(child);
        child.answer(); // wait until it is ready
      }
      var table =
          new MarkdownTable(List.of("contenders", "client"), List.of("time for each holder"));
      for (int contenders : CONTENDERS) {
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
    for (int round = -1; round < rounds; round++) { // the first one warms up
      for (int i = 0; i < children.size(); i++) {
        long start = System.nanoTime();
        String count = children.get(i).ask("lock-" + i + " " + contenders + " " + millis);
        if (round >= 0) {
          times[i][round] = (System.nanoTime() - start) / 1e6 / Integer.parseInt(count);
        }
      }
    }
    for (int i = 0; i < children.size(); i++) {
      table.row(
          List.of(contenders, children.get(i).contestant().name()),
          List.of(Spread.of(times[i]).cell("%.1f", " ms")));
    }
  }
}
