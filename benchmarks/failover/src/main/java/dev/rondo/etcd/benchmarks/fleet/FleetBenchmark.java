package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.benchmarks.instances.FleetWorker;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Measures each fleet once per round, and prints the tables. One fleet runs at a time, on a new
 * cluster, and each round begins with another library.
 */
public final class FleetBenchmark {
  private static final String RONDO_PROGRAM = "rondo.RondoInFleet";

  private final FleetSettings settings;
  private final EtcdBackend backend = EtcdBackend.processes().get(0);
  private final Map<Integer, Map<FleetPhase, PhaseTable>> tables = new TreeMap<>(); // by size
  private final MarginalCost marginalCost;

  private FleetBenchmark(FleetSettings settings) {
    this.settings = settings;
    this.marginalCost = new MarginalCost(settings.sizes);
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
    return benchmark.markdown();
  }

  private List<Contestant> clients(Path folder) throws IOException {
    Contestant rondo = Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_PROGRAM);
    List<Contestant> known = new ArrayList<>(List.of(rondo));
    settings.heartbeatMillis.ifPresent(millis -> known.add(rondo.withHeartbeat(millis)));
    settings.livenessMillis.ifPresent(millis -> known.add(withLiveness(rondo, millis)));
    known.add(Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdInFleet"));
    return OptionValues.clients(
        settings.clients, Contestant.withEarlierLibrary(folder, RONDO_PROGRAM, known));
  }

  private static Contestant withLiveness(Contestant rondo, int millis) {
    return rondo.variant(
        "liveness " + millis + " ms", "-D" + FleetWorker.LIVENESS_MILLIS + "=" + millis);
  }

  private void measure(List<Contestant> clients) throws IOException, InterruptedException {
    for (int round = 0; round < settings.rounds; round++) {
      for (int size : settings.sizes) {
        for (Contestant client : TurnSettings.order(clients, round)) {
          settings.lineup.tell(
              "round %d, %d clients of %s".formatted(round + 1, size, client.name()));
          takeTurn(client, size, round);
        }
      }
    }
  }

  private void takeTurn(Contestant client, int size, int round)
      throws IOException, InterruptedException {
    try (FleetCluster cluster = new FleetCluster(backend, settings.bcryptCost);
        FleetOperator operator = new FleetOperator(cluster.endpoints());
        Child worker = startWorker(client, cluster.endpoints())) {
      worker.answer(); // wait until it is ready
      FleetTurn turn = new FleetTurn(settings, cluster, operator, worker, size);
      turn.warmUp();
      for (FleetPhase phase : settings.phases(size)) {
        PhaseFigures figures = turn.measure(phase);
        tables
            .computeIfAbsent(size, any -> new EnumMap<>(FleetPhase.class))
            .computeIfAbsent(phase, any -> new PhaseTable(size, phase))
            .add(client.name(), figures);
        if (phase == FleetPhase.IDLE) {
          marginalCost.addIdle(client.name(), round, size, figures);
        }
        if (figures.atWork().isEmpty()) {
          return; // the next phase would only measure the rest of this one
        }
      }
    }
  }

  /** The optimizing compiler is off, because it would compete with the fleet for the whole turn. */
  private Child startWorker(Contestant client, List<String> endpoints) throws IOException {
    Contestant program = client.withFlag("-Xmx2g").withFlag("-XX:TieredStopAtLevel=1");
    return settings.lineup.start(program, endpoints.toArray(String[]::new));
  }

  private String markdown() {
    String title =
        "Three members of %s, bcrypt cost %d, %s. Rounds: %d.%n"
            .formatted(backend, settings.bcryptCost, MarkdownTable.machine(), settings.rounds);
    return tables.values().stream()
        .flatMap(phases -> phases.values().stream())
        .map(PhaseTable::markdown)
        .collect(Collectors.joining("", title, marginalCost.markdown()));
  }
}
