package dev.rondo.etcd.benchmarks.start;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Starts a JVM for each client and round, one at a time, and each round begins with another client.
 * Then several JVMs of each client are idle side by side.
 */
public final class StartBenchmark {
  /** The periods differ, because a JVM goes on compiling, and timers may take minutes. */
  private static final int IDLE_PERIODS = 3;

  private static final String USAGE =
      """
      options:
        --rounds=15          how often each client starts
        --idle-copies=5      how many processes of each client are idle side by side
        --settle-seconds=10  how long they are idle before that is measured
        --idle-seconds=60    how long it is measured, three times in a row
        --jvm-flags=A,B      for all clients; none by default
      """;

  private final RoundResults<String, String, Duration> times = new RoundResults<>();
  private int rounds = 15;
  private int idleCopies = 5;
  private Duration settle = Duration.ofSeconds(10);
  private Duration idle = Duration.ofMinutes(1);
  private List<String> jvmFlags = List.of();

  private StartBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--idle-copies", option -> idleCopies = option.number())
        .on("--settle-seconds", option -> settle = option.seconds())
        .on("--idle-seconds", option -> idle = option.seconds())
        .on("--jvm-flags", option -> jvmFlags = option.list())
        .parse(options);
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> System.out.print(run(folder, options)));
  }

  /** Returns the table in Markdown. */
  static String run(Path folder, List<String> options) throws IOException, InterruptedException {
    var benchmark = new StartBenchmark(options);
    try (EtcdCluster cluster = EtcdBackend.any().cluster().members(3).start()) {
      benchmark.measureStarts(clients(folder), cluster.endpoints());
      benchmark.measureIdle(clients(folder), cluster.endpoints());
      return benchmark.table();
    }
  }

  private static List<Contestant> clients(Path folder) throws IOException {
    return Contestant.withEarlierLibrary(
        folder,
        "rondo.RondoFirstPut",
        List.of(
            Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdFirstPut"),
            Contestant.built(folder, Contestant.STUB, "rondo-and-stub", "rondo.StubFirstPut"),
            Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoFirstPut")));
  }

  private void measureStarts(List<Contestant> clients, List<String> endpoints) throws IOException {
    for (int round = 0; round < rounds; round++) {
      for (Contestant client : TurnSettings.order(clients, round)) {
        long start = System.nanoTime();
        try (Child child = startAndAwaitPut(client, endpoints)) {
          Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
          Duration cpu = child.process().info().totalCpuDuration().orElseThrow();
          times.add("CPU to the first put", client.name(), cpu);
          times.add("time to the first put", client.name(), elapsed);
        }
      }
    }
  }

  private void measureIdle(List<Contestant> clients, List<String> endpoints)
      throws IOException, InterruptedException {
    List<Child> children = new ArrayList<>();
    try {
      for (int copy = 0; copy < idleCopies; copy++) {
        for (Contestant client : clients) {
          children.add(startAndAwaitPut(client, endpoints));
        }
      }
      Thread.sleep(settle.toMillis());
      for (int period = 1; period <= IDLE_PERIODS; period++) {
        measureIdlePeriod(
            "CPU in idle period %d of %d s".formatted(period, idle.toSeconds()), children);
      }
    } finally {
      children.forEach(Child::close);
    }
  }

  private void measureIdlePeriod(String what, List<Child> children)
      throws IOException, InterruptedException {
    List<ThreadTimes> before = timesOf(children);
    Thread.sleep(idle.toMillis());
    List<ThreadTimes> after = timesOf(children);
    for (int i = 0; i < children.size(); i++) {
      times.add(what, children.get(i).contestant().name(), after.get(i).since(before.get(i)));
    }
  }

  private static List<ThreadTimes> timesOf(List<Child> children) throws IOException {
    List<ThreadTimes> readings = new ArrayList<>();
    for (Child child : children) {
      readings.add(ThreadTimes.of(child.process()));
    }
    return readings;
  }

  /** Returns the medians, and the ratios to jetcd's times. */
  private String table() {
    var table = new MarkdownTable(List.of("what", "client"), List.of("ms", "to jetcd's"));
    for (String what : times.rows()) {
      for (String client : times.clients(what)) {
        Spread ratio = Spread.of(times.ratios(what, client, Contestant.JETCD, Duration::toNanos));
        table.row(
            List.of(what, client),
            List.of(
                String.format(
                    Locale.ROOT, "%,.0f", times.median(what, client, Duration::toNanos) / 1e6),
                client.equals(Contestant.JETCD) ? "1" : ratio.cell("%.2f", "")));
      }
    }
    return table.toString();
  }

  private Child startAndAwaitPut(Contestant client, List<String> endpoints) throws IOException {
    Child child = Child.start(client, jvmFlags, endpoints.toArray(String[]::new));
    child.answer();
    return child;
  }
}
