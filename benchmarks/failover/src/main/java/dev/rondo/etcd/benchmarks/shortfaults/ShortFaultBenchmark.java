package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.benchmarks.setup.SyncedDisks;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures what short network faults and routine maintenance cost. Each library has one process for
 * the whole run, and each fault gets a new cluster and new clients. Runs only inside {@code
 * benchmarks/failover/sandbox}.
 */
public final class ShortFaultBenchmark {
  private final ShortFaultSettings settings;
  private final SandboxNetwork network;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final Map<ShortFault, List<FigureColumn>> results =
      new LinkedHashMap<>(); // one per process
  private final long start = System.nanoTime();

  private ShortFaultBenchmark(ShortFaultSettings settings, SandboxNetwork network) {
    this.settings = settings;
    this.network = network;
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        ShortFaultSettings.USAGE,
        (folder, options) ->
            new ShortFaultBenchmark(new ShortFaultSettings(options), SandboxNetwork.open())
                .run(folder));
  }

  /** Prints the table. If a scenario fails, the table shows the scenarios before it. */
  private void run(Path folder) throws IOException, InterruptedException {
    try {
      startProcesses(folder);
      warmUp();
      for (int round = 1; round <= settings.rounds; round++) {
        for (ShortFault fault : settings.faults) {
          System.err.printf(
              "%d s: round %d of %d: %s%n",
              TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
              round,
              settings.rounds,
              fault.title(settings.outage));
          measure(fault);
        }
      }
    } finally {
      if (!results.isEmpty()) {
        System.out.print(table());
      }
      processes.forEach(ClientProcess::close);
    }
  }

  private void startProcesses(Path folder) throws IOException {
    String rondo = "rondo.RondoUnderFaults";
    List<Contestant> known =
        new ArrayList<>(
            Contestant.withEarlierLibrary(
                folder,
                rondo,
                List.of(Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", rondo))));
    known.add(Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"));
    for (Contestant client : OptionValues.clients(settings.clients, known)) {
      // No DNS cache, as if its entries had expired. No performance data, because its file is
      // named after the PID, which a process outside the sandbox may have too.
      Contestant flagged = client.withFlag("-Dsun.net.inetaddr.ttl=0").withFlag("-XX:-UsePerfData");
      processes.add(ClientProcess.start(flagged));
    }
  }

  /** Makes the first calls of each process, which take seconds. */
  private void warmUp() throws IOException {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().start()) {
      for (ClientProcess process : processes) {
        Entrant entrant = new Entrant(process, new FigureColumn());
        RemoteGroup client = entrant.open(1, cluster.endpoints());
        client.keep(Duration.ofSeconds(10));
        client.hold(Duration.ofSeconds(10));
        entrant.closeClients();
      }
    }
  }

  private void measure(ShortFault fault) throws IOException, InterruptedException {
    List<FigureColumn> columns =
        results.computeIfAbsent(
            fault, any -> processes.stream().map(process -> new FigureColumn()).toList());
    List<Entrant> entrants =
        IntStream.range(0, processes.size())
            .mapToObj(i -> new Entrant(processes.get(i), columns.get(i)))
            .toList();
    if (fault.needsClusterPerLibrary()) {
      for (Entrant entrant : entrants) {
        measure(fault, List.of(entrant));
      }
    } else {
      measure(fault, entrants);
    }
  }

  private void measure(ShortFault fault, List<Entrant> entrants)
      throws IOException, InterruptedException {
    try (EtcdCluster cluster =
        SyncedDisks.cluster(EtcdBackend.any()).members(fault.members()).start()) {
      var calls = new NetworkScenarios(cluster, network, entrants);
      var watches = new QuietWatchScenarios(cluster, entrants);
      var stops = new GracefulStopScenarios(cluster);
      switch (fault) {
        case OUTAGE, OUTAGE_ONE_MEMBER -> calls.outage(settings.outage);
        case STALLS -> calls.stalls();
        case PACKET_LOSS -> calls.packetLoss();
        case DEFRAGMENTATION -> watches.compactAndDefragment();
        case FOLLOWER_PAUSE -> watches.pauseFollower();
        case DNS_OUTAGE -> calls.outageWithoutDns(settings.outage);
        case RESTART -> stops.restartOnlyMember(entrants);
        case LEADER_STOPS -> stops.stopLeaders(entrants.get(0), settings.stops);
        case STARVED -> calls.leaderVanishesForStarvedClients();
      }
      network.heal();
      for (Entrant entrant : entrants) {
        if (settings.showsFailures) {
          entrant.showFailures();
        }
        entrant.closeClients();
      }
    }
  }

  private String table() {
    var table =
        new MarkdownTable(
            List.of("Situation", "Measurement"),
            processes.stream().map(ClientProcess::name).toList());
    results.forEach(
        (fault, columns) -> {
          String title = fault.title(settings.outage);
          for (String label : columns.get(0).cells().keySet()) {
            table.row(
                List.of(title, label),
                columns.stream().map(figures -> figures.cells().getOrDefault(label, "")).toList());
            title = "";
          }
        });
    return table.under(
        "%s, %s; rounds: %d"
            .formatted(EtcdBackend.any(), MarkdownTable.machine(), settings.rounds));
  }
}
