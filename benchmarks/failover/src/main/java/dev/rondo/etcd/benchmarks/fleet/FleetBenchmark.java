package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.instances.FleetWorker;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures each fleet once per round, and prints the tables. One fleet runs at a time, on a new
 * cluster, and each round begins with another library.
 */
public final class FleetBenchmark {
  private static final String RONDO_PROGRAM = "rondo.RondoInFleet";

  private final FleetSettings settings;
  private final EtcdBackend backend = EtcdBackend.processes().get(0);
  private final FleetTables tables = new FleetTables();

  private FleetBenchmark(FleetSettings settings) {
    this.settings = settings;
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        FleetSettings.USAGE,
        (folder, options) -> System.out.print(run(folder, options)));
  }

  /**
   * Returns the tables in Markdown.
   *
   * @param folder the directory of all benchmarks
   * @param options as on the command line
   * @throws IllegalArgumentException if an option is invalid
   */
  static String run(Path folder, List<String> options) throws IOException, InterruptedException {
    FleetBenchmark benchmark = new FleetBenchmark(new FleetSettings(options));
    benchmark.measure(benchmark.clients(folder));
    return benchmark.title() + benchmark.tables.markdown();
  }

  private List<Contestant> clients(Path folder) throws IOException {
    Contestant rondo = Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_PROGRAM);
    List<Contestant> known = new ArrayList<>(List.of(rondo));
    settings.heartbeatMillis().ifPresent(millis -> known.add(withHeartbeat(rondo, millis)));
    settings.livenessMillis().ifPresent(millis -> known.add(withLiveness(rondo, millis)));
    known.add(Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdInFleet"));
    return settings.clients(Contestant.withEarlierLibrary(folder, RONDO_PROGRAM, known));
  }

  private static Contestant withHeartbeat(Contestant rondo, int millis) {
    return rondo.variant(
        "heartbeat " + millis + " ms", "-D" + Contestant.HEARTBEAT_MILLIS + "=" + millis);
  }

  private static Contestant withLiveness(Contestant rondo, int millis) {
    return rondo.variant(
        "liveness " + millis + " ms", "-D" + FleetWorker.LIVENESS_MILLIS + "=" + millis);
  }

  private void measure(List<Contestant> clients) throws IOException, InterruptedException {
    List<Contestant> order = new ArrayList<>(clients);
    for (int round = 1; round <= settings.rounds(); round++) {
      for (int size : settings.sizes()) {
        for (Contestant client : order) {
          settings
              .lineup()
              .tell("round %d, %d clients of %s".formatted(round, size, client.name()));
          takeTurn(client, size);
        }
      }
      Collections.rotate(order, 1);
    }
  }

  private void takeTurn(Contestant client, int size) throws IOException, InterruptedException {
    try (FleetCluster cluster = new FleetCluster(backend, settings.bcryptCost());
        FleetOperator operator = new FleetOperator(cluster.endpoints());
        Child worker = startWorker(client, cluster.endpoints())) {
      worker.answer(); // wait until it is ready
      FleetTurn turn = new FleetTurn(settings, cluster, operator, worker, size);
      turn.warmUp();
      for (FleetPhase phase : settings.phases(size)) {
        PhaseFigures figures = turn.measure(phase);
        tables.add(size, phase, client.name(), figures);
        if (figures.atWork().isEmpty()) {
          return; // the next phase would only measure the rest of this one
        }
      }
    }
  }

  /** The optimizing compiler is off, because it would compete with the fleet for the whole turn. */
  private Child startWorker(Contestant client, List<String> endpoints) throws IOException {
    Contestant program = client.withFlag("-Xmx2g").withFlag("-XX:TieredStopAtLevel=1");
    return settings.lineup().start(program, endpoints.toArray(String[]::new));
  }

  private String title() {
    return "Three members of %s, bcrypt cost %d, %d processors, Java %d. Rounds: %d.%n"
        .formatted(
            backend,
            settings.bcryptCost(),
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            settings.rounds());
  }
}
