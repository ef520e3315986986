package dev.rondo.etcd.benchmarks.start;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Starts a JVM for each client and round, one at a time, and each round begins with another client.
 * Then several JVMs of each client are idle side by side.
 */
public final class StartBenchmark {
  /** The periods differ, because a JVM goes on compiling, and timers may take minutes. */
  private static final int IDLE_PERIODS = 3;

  private final StartSettings settings;
  private final List<Contestant> clients;
  private final List<String> endpoints;
  private final StartTable table = new StartTable();

  private StartBenchmark(StartSettings settings, List<Contestant> clients, List<String> endpoints) {
    this.settings = settings;
    this.clients = clients;
    this.endpoints = endpoints;
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        StartSettings.USAGE,
        (folder, options) -> System.out.print(run(folder, options)));
  }

  /** Returns the table in Markdown. */
  static String run(Path folder, List<String> options) throws IOException, InterruptedException {
    StartSettings settings = new StartSettings(options);
    try (EtcdCluster cluster = EtcdBackend.any().cluster().members(3).start()) {
      var benchmark = new StartBenchmark(settings, clients(folder), cluster.endpoints());
      benchmark.measureStarts();
      benchmark.measureIdle();
      return benchmark.table.markdown();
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

  private void measureStarts() throws IOException {
    List<Contestant> inTurn = new ArrayList<>(clients);
    for (int round = 0; round < settings.rounds(); round++) {
      for (Contestant client : inTurn) {
        long start = System.nanoTime();
        try (Child child = startAndAwaitPut(client)) {
          Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
          Duration cpu = child.process().info().totalCpuDuration().orElseThrow();
          table.add("CPU to the first put", client, cpu);
          table.add("time to the first put", client, elapsed);
        }
      }
      Collections.rotate(inTurn, 1);
    }
  }

  private void measureIdle() throws IOException, InterruptedException {
    List<Child> children = new ArrayList<>();
    try {
      for (int copy = 0; copy < settings.idleCopies(); copy++) {
        for (Contestant client : clients) {
          children.add(startAndAwaitPut(client));
        }
      }
      Thread.sleep(settings.settle().toMillis());
      for (int period = 1; period <= IDLE_PERIODS; period++) {
        measureIdlePeriod(
            "CPU in idle period %d of %d s".formatted(period, settings.idle().toSeconds()),
            children);
      }
    } finally {
      children.forEach(Child::close);
    }
  }

  private void measureIdlePeriod(String what, List<Child> children)
      throws IOException, InterruptedException {
    List<ThreadTimes> before = timesOf(children);
    Thread.sleep(settings.idle().toMillis());
    List<ThreadTimes> after = timesOf(children);
    for (int i = 0; i < children.size(); i++) {
      table.add(what, children.get(i).contestant(), after.get(i).since(before.get(i)));
    }
  }

  private static List<ThreadTimes> timesOf(List<Child> children) throws IOException {
    List<ThreadTimes> times = new ArrayList<>();
    for (Child child : children) {
      times.add(ThreadTimes.of(child.process()));
    }
    return times;
  }

  private Child startAndAwaitPut(Contestant client) throws IOException {
    Child child = Child.start(client, settings.jvmFlags(), endpoints.toArray(String[]::new));
    child.answer();
    return child;
  }
}
