package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontSecurity;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Measures each scenario once per round, and prints the tables. Each contestant has one process for
 * the whole run.
 */
public final class FaultBenchmark {
  private static final FaultScenario WARM_UP =
      new FaultScenario.SingleFault(MemberRole.FOLLOWER, Fault.KILLED);
  private static final Duration WARM_UP_FAULT = Duration.ofSeconds(1);
  private static final int TRIES = 3;

  private final FaultSettings settings;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final List<Party> parties = new ArrayList<>();
  private final Instant start = Instant.now();

  private FaultBenchmark(FaultSettings settings) {
    this.settings = settings;
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        FaultSettings.USAGE,
        (folder, options) -> run(folder, options, System.out::print));
  }

  /**
   * Passes the tables to {@code output}, in Markdown. If a round fails, they show the rounds before
   * it.
   */
  static void run(Path folder, List<String> options, Consumer<String> output)
      throws IOException, InterruptedException {
    FaultSettings settings = new FaultSettings(options);
    FaultBenchmark benchmark = new FaultBenchmark(settings);
    try {
      benchmark.startProcesses(folder);
      output.accept(
          "%s, %s; options: %s%n".formatted(EtcdBackend.any(), MarkdownTable.machine(), options));
      if (settings.parts.contains(FaultSettings.FaultPart.FAULTS)) {
        benchmark.measureFaults(output);
      }
      if (settings.parts.contains(FaultSettings.FaultPart.COST)) {
        benchmark.tell("counting connections");
        output.accept(ConnectionCost.measure(settings, benchmark.processes));
      }
    } finally {
      benchmark.processes.forEach(ClientProcess::close);
    }
  }

  private void startProcesses(Path folder) throws IOException {
    for (FaultClient client : settings.clients) {
      for (Contestant program : client.programs(folder, settings)) {
        ClientProcess process = ClientProcess.start(program);
        processes.add(process);
        for (FrontKind front : settings.fronts) {
          settings.sizes.forEach(size -> parties.add(new Party(client, process, front, size)));
        }
      }
    }
    if (processes.isEmpty()) {
      throw new IllegalStateException("Go's client was not built: run benchmarks/peers/go/build");
    }
  }

  private void measureFaults(Consumer<String> output) throws IOException, InterruptedException {
    FaultTables tables = new FaultTables(settings, parties);
    try (Certificates certificates = Certificates.forOneAddress()) {
      for (FrontSecurity security : settings.securities) {
        tell("warming up" + security.suffix());
        var unused =
            meet(
                () -> new FaultRound(settings, WARM_UP, 0, security, certificates),
                settings.warmUp,
                WARM_UP_FAULT);
        for (int round = 0; round < settings.rounds; round++) {
          int number = round;
          for (FaultScenario scenario : settings.scenarios) {
            String row = scenario + security.suffix();
            tell("round %d of %d: %s".formatted(round + 1, settings.rounds, row));
            for (var report :
                meet(
                    () -> new FaultRound(settings, scenario, number, security, certificates),
                    settings.before,
                    settings.length)) {
              tables.add(row, report);
              if (settings.picture.isPresent()) {
                Files.writeString(settings.picture.get(), report.chart().toSvg());
              }
            }
          }
        }
      }
    } finally {
      output.accept(
          "Faults of %d s; rounds: %d. ".formatted(settings.length.toSeconds(), settings.rounds)
              + tables.markdown());
    }
  }

  /** Lets all parties meet a scenario: together, or those of each process alone. */
  private List<FaultRound.RoundReport> meet(
      Supplier<FaultRound> rounds, Duration before, Duration length)
      throws IOException, InterruptedException {
    List<List<Party>> turns =
        settings.isAlone
            ? processes.stream()
                .map(
                    process ->
                        parties.stream().filter(party -> party.process() == process).toList())
                .toList()
            : List.of(parties);
    List<FaultRound.RoundReport> reports = new ArrayList<>();
    for (List<Party> turn : turns) {
      reports.add(tryRound(rounds, turn, before, length));
    }
    return reports;
  }

  /** Repeats a round that could not be measured, so that a long run does not end with it. */
  private FaultRound.RoundReport tryRound(
      Supplier<FaultRound> rounds, List<Party> turn, Duration before, Duration length)
      throws IOException, InterruptedException {
    for (int i = 1; ; i++) {
      try {
        return rounds.get().run(turn, before, length);
      } catch (RuntimeException e) {
        if (i == TRIES) {
          throw e;
        }
        tell("  again, because of " + e);
      }
    }
  }

  private void tell(String news) {
    System.err.println(Duration.between(start, Instant.now()).toSeconds() + " s: " + news);
  }
}
