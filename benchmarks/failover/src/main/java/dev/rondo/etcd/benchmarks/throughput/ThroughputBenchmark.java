package dev.rondo.etcd.benchmarks.throughput;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.benchmarks.load.LoadReport;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import dev.rondo.etcd.benchmarks.setup.ProcessorTime;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures each row once per round and client, and prints the table. One client runs at a time, and
 * each round begins with another one.
 */
public final class ThroughputBenchmark {
  /** Enough callers for the many calls that the JIT compiler needs. */
  private static final int WARM_UP_CALLERS = 64;

  private final ThroughputSettings settings;
  private final LoadedCluster cluster;
  private final ProcessorTime members;
  private final Map<ThroughputClient, Child> clients = new EnumMap<>(ThroughputClient.class);

  private ThroughputBenchmark(ThroughputSettings settings, LoadedCluster cluster) {
    this.settings = settings;
    this.cluster = cluster;
    this.members = ProcessorTime.ofChildren(); // no client runs yet
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        ThroughputSettings.USAGE,
        (folder, options) -> System.out.print(run(folder, options)));
  }

  /**
   * Returns the table in Markdown.
   *
   * @param folder the directory of all benchmarks
   * @param options as on the command line
   * @throws IllegalArgumentException if an option is invalid
   * @throws IOException if a client has ended, as it does when a call fails
   */
  static String run(Path folder, List<String> options) throws IOException, InterruptedException {
    ThroughputSettings settings = new ThroughputSettings(options);
    EtcdBackend backend = EtcdBackend.any();
    try (LoadedCluster cluster = new LoadedCluster(backend)) {
      ThroughputBenchmark benchmark = new ThroughputBenchmark(settings, cluster);
      try {
        benchmark.start(folder);
        benchmark.warmUp();
        StringBuilder tables = new StringBuilder(title(backend, settings));
        for (LeaderPlace leader : settings.leaders) {
          tables.append("%nThe leader is %s.%n%n".formatted(leader.description()));
          tables.append(benchmark.measure(leader).markdown());
        }
        return tables.toString();
      } finally {
        benchmark.clients.values().forEach(Child::close);
      }
    }
  }

  private static String title(EtcdBackend backend, ThroughputSettings settings) {
    return "Three members of %s, values of %d bytes, %s. No call failed.%n"
        .formatted(backend, settings.valueBytes, settings.turns);
  }

  private void start(Path folder) throws IOException {
    String endpoints = String.join(",", cluster.endpoints());
    for (ThroughputClient client : settings.clients) {
      Optional<Contestant> program = client.program(folder);
      if (program.isPresent()) {
        clients.put(client, settings.lineup.start(program.get(), endpoints));
      }
    }
    for (Child child : clients.values()) {
      child.answer(); // wait until it is ready
    }
    cluster.fill(new LoadShape(LoadOperation.PUT, mostCallers(), settings.valueBytes));
  }

  /**
   * Spends most of the time with many callers. The rows of the table come first, so that the JIT
   * compiler knows all paths before it optimizes, and again at the end. No more callers are used
   * than the table has: with many, a batching client would practice single calls far less than the
   * others.
   */
  private void warmUp() throws IOException {
    int sixth = settings.turns.warmUpMillis() / 6;
    int many = Math.min(WARM_UP_CALLERS, mostCallers());
    for (var client : clients.entrySet()) {
      settings.lineup.tell("warming up " + client.getKey().title());
      warmUp(client.getKey(), settings.rows(), sixth);
      if (client.getValue().contestant().isJvm()) {
        warmUp(client.getKey(), settings.rows(List.of(many)), 4 * sixth);
        warmUp(client.getKey(), settings.rows(), sixth);
      }
      cluster.compact();
    }
  }

  private int mostCallers() {
    return settings.rows().stream().mapToInt(LoadShape::callers).max().orElseThrow();
  }

  private void warmUp(ThroughputClient client, List<LoadShape> rows, int millis)
      throws IOException {
    List<LoadShape> own = rows.stream().filter(client::runs).toList();
    for (LoadShape row : own) {
      var unused = turn(client, row, millis / own.size());
    }
  }

  private ThroughputTable measure(LeaderPlace leader) throws IOException, InterruptedException {
    place(leader);
    for (ThroughputClient client : clients.keySet()) {
      warmUp(client, settings.rows(), settings.turns.roundMillis()); // it learns who leads now
    }
    ThroughputTable table = new ThroughputTable();
    for (int round = 0; round < settings.turns.rounds(); round++) {
      settings.lineup.tell("round " + (round + 1) + " of " + settings.turns.rounds());
      for (LoadShape row : settings.rows()) {
        place(leader);
        takeTurns(row, round).forEach((client, turn) -> table.add(row, client, turn));
      }
    }
    return table;
  }

  /** Gives each client one turn, and removes the revisions that they have written. */
  private Map<ThroughputClient, TurnFigures> takeTurns(LoadShape row, int round)
      throws IOException, InterruptedException {
    List<ThroughputClient> running =
        clients.keySet().stream().filter(client -> client.runs(row)).toList();
    Map<ThroughputClient, TurnFigures> turns = new EnumMap<>(ThroughputClient.class);
    ProcessorTime all = ProcessorTime.ofChildren();
    all.awaitIdle();
    for (ThroughputClient client : TurnSettings.order(running, round)) {
      MemberRequests served = cluster.requests();
      Duration before = members.total();
      LoadReport report = turn(client, row, settings.turns.roundMillis());
      all.awaitIdle(); // followers still apply writes, and the JIT compiler may be busy
      Duration etcdCpu = members.total().minus(before);
      turns.put(client, new TurnFigures(report, etcdCpu, cluster.requests().since(served)));
    }
    if (row.operation() == LoadOperation.PUT) {
      cluster.compact();
    }
    return turns;
  }

  private LoadReport turn(ThroughputClient client, LoadShape row, int millis) throws IOException {
    return LoadReport.parse(requireNonNull(clients.get(client)).ask(millis + " " + row));
  }

  private void place(LeaderPlace leader) throws IOException {
    List<Long> ids = cluster.memberIds();
    switch (leader) {
      case IBM -> favourIbm();
      case FIRST -> cluster.lead(ids.get(0));
      case LAST -> cluster.lead(ids.get(ids.size() - 1));
    }
  }

  private void favourIbm() throws IOException {
    Child ibm = clients.get(ThroughputClient.IBM);
    if (ibm != null) {
      cluster.lead(Long.parseLong(ibm.ask("member")));
    }
  }
}
