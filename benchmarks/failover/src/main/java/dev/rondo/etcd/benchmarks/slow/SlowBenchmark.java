package dev.rondo.etcd.benchmarks.slow;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures each row once per round and client, and prints the tables. One client runs at a time,
 * and each round begins with another one.
 */
public final class SlowBenchmark {
  private final SlowSettings settings;
  private final EtcdBackend backend = EtcdBackend.any();
  private final Instant start = Instant.now();
  private final List<ClientProcess> clients = new ArrayList<>();
  private final Map<Boolean, EtcdCluster> clusters = new HashMap<>(); // by "is partitionable"
  private final SlowTables tables = new SlowTables();

  private SlowBenchmark(SlowSettings settings) {
    this.settings = settings;
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        SlowSettings.USAGE,
        (folder, options) -> {
          var known = Contestant.withEarlierRondo("rondo.RondoUnderFaults", contestants(folder));
          System.out.print(run(options, known));
        });
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    return Contestant.withGo(
        folder,
        "faults",
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderFaults"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"),
        Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmUnderFaults"));
  }

  /**
   * Returns the tables in Markdown.
   *
   * @param options as on the command line
   * @param known all available clients
   * @throws IllegalArgumentException if an option is invalid
   */
  static String run(List<String> options, List<Contestant> known)
      throws IOException, InterruptedException {
    SlowSettings settings = new SlowSettings(options);
    List<Contestant> contestants = settings.clients(known);
    SlowBenchmark benchmark = new SlowBenchmark(settings);
    try {
      benchmark.start(contestants);
      benchmark.warmUp();
      return benchmark.measure();
    } finally {
      benchmark.close();
    }
  }

  private void start(List<Contestant> contestants) throws IOException {
    List<EtcdCluster> needed = settings.rows().stream().map(this::cluster).distinct().toList();
    for (Contestant contestant : contestants) {
      var client = ClientProcess.start(contestant, needed.get(0).endpoints(), Optional.empty());
      clients.add(client);
      client.awaitReady();
      needed.forEach(cluster -> cluster.etcdctl("put", client.prefix() + "/read", "small"));
    }
  }

  /**
   * Returns the cluster for a row, and starts it if necessary. Proxies between the members make all
   * linearizable reads slower, so only the row that needs them has them.
   */
  private EtcdCluster cluster(SlowRow row) {
    return clusters.computeIfAbsent(
        row == SlowRow.SLOW_PEERS,
        isPartitionable -> {
          EtcdClusterBuilder builder = backend.cluster().members(3).proxied();
          return (isPartitionable ? builder.partitionable() : builder).start();
        });
  }

  private void warmUp() throws IOException, InterruptedException {
    for (ClientProcess client : clients) {
      tell("warming up " + client.name());
      for (SlowRow row : settings.rows()) {
        turn(client, row).warmUp(settings.warmUp().dividedBy(settings.rows().size()));
      }
    }
  }

  private String measure() throws IOException, InterruptedException {
    for (int round = 0; round < settings.rounds(); round++) {
      for (SlowRow row : settings.rows()) {
        tell("round " + (round + 1) + " of " + settings.rounds() + ": " + row);
        for (ClientProcess client : clients) {
          ClientTurn turn = turn(client, row);
          if (row.isDistance()) {
            tables.add(row, client.name(), turn.atDistances(settings.window(), round));
          } else {
            tables.add(row, client.name(), turn.withSlowFollower(settings.window()));
          }
        }
      }
      Collections.rotate(clients, 1);
    }
    return "Three members of %s; readers: %d; rounds: %d.\n"
            .formatted(backend, ClientTurn.READERS, settings.rounds())
        + tables.markdown();
  }

  private ClientTurn turn(ClientProcess client, SlowRow row) {
    return new ClientTurn(client, cluster(row), row);
  }

  private void close() {
    List<Runnable> closings = new ArrayList<>();
    clients.forEach(client -> closings.add(client::close));
    clusters.values().forEach(cluster -> closings.add(cluster::close));
    Closing.all(closings);
  }

  private void tell(String news) {
    System.err.println(Duration.between(start, Instant.now()).toSeconds() + " s: " + news);
  }
}
