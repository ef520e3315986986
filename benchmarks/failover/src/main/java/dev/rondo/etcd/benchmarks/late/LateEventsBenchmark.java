package dev.rondo.etcd.benchmarks.late;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.fault.QuietFault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures each fault once per round and client, and prints the table. One client runs at a time.
 */
public final class LateEventsBenchmark {
  private static final String USAGE =
      """
      options:
        --rounds=3             how often each cell is measured
        --fault-seconds=6      for how long changes are written during a fault
        --faults=NAME,NAME     frozen, isolated, behind, hung-disk; all by default. All but frozen need root,
                               and hung-disk needs strace
        --clients=NAME,NAME    Rondo, jetcd, Go; all by default
      """;

  private static final String READING = Contestant.RONDO + " that also reads";

  private int rounds = 3;
  private Duration length = Duration.ofSeconds(6);
  private Set<QuietFault> faults = EnumSet.allOf(QuietFault.class);
  private List<Contestant> clients;

  private LateEventsBenchmark(List<String> options, List<Contestant> known) {
    this.clients = known;
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--fault-seconds", option -> length = option.seconds())
        .on("--faults", option -> faults = option.some(QuietFault.class))
        .on("--clients", option -> clients = OptionValues.clients(option.list(), clients))
        .parse(options);
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> System.out.print(run(options, contestants(folder))));
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    Contestant rondo =
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderFaults");
    return Contestant.withGo(
        folder,
        "faults",
        rondo,
        rondo.variant("heartbeat 0.25 s", "-D" + Contestant.HEARTBEAT_MILLIS + "=250"),
        new Contestant(READING, rondo.program(), rondo.arguments(), true),
        Contestant.jetcdOverRondo(folder, "jetcd.JetcdUnderFaults"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"));
  }

  /**
   * Returns the table in Markdown.
   *
   * @param options as on the command line
   * @param known all available clients
   * @throws IllegalArgumentException if an option is invalid
   */
  static String run(List<String> options, List<Contestant> known) throws Exception {
    return new LateEventsBenchmark(options, known).measure(EtcdBackend.any());
  }

  private String measure(EtcdBackend backend) throws Exception {
    Map<QuietFault, Map<String, Lateness>> cells = new EnumMap<>(QuietFault.class);
    for (int round = 1; round <= rounds; round++) {
      for (QuietFault fault : faults) {
        for (Contestant client : clients) {
          Lateness found =
              LateEventsRound.run(backend, fault, client, client.name().equals(READING), length);
          System.err.printf(
              "round %d, the follower %s, %s: %s%n", round, fault, client.name(), found.cell());
          cells
              .computeIfAbsent(fault, row -> new LinkedHashMap<>())
              .merge(client.name(), found, Lateness::worst);
        }
      }
    }
    StringBuilder table =
        new StringBuilder("Three members of %s; rounds: %d.%n%n".formatted(backend, rounds));
    table.append(row("the follower", clients.stream().map(Contestant::name)));
    table.append("|---|").append("--:|".repeat(clients.size())).append('\n');
    cells.forEach(
        (fault, row) ->
            table.append(row(fault.toString(), row.values().stream().map(Lateness::cell))));
    return table.toString();
  }

  private static String row(String first, Stream<String> cells) {
    return cells.collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
  }
}
