package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.benchmarks.front.FrontSettings.FrontPart;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Measures each fault once per round, counts the connections of idle clients, and prints the
 * tables. Each contestant has one process for the whole run.
 */
public final class OneAddressBenchmark {
  private static final String RONDO_PROGRAM = "rondo.RondoInGroups";
  private static final Duration WARM_UP = Duration.ofSeconds(2);

  private final FrontSettings settings;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final Instant start = Instant.now();

  private OneAddressBenchmark(FrontSettings settings) {
    this.settings = settings;
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments,
        FrontSettings.USAGE,
        (folder, options) ->
            run(new FrontSettings(options, contestants(folder)), System.out::print));
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    Contestant rondo = Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_PROGRAM);
    Contestant jetcd =
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdInGroups")
            .withFlag("-Djdk.net.hosts.file=" + folder.resolve("peers/jetcd/hosts"));
    return Contestant.withEarlierLibrary(
        folder, RONDO_PROGRAM, Contestant.withGo(folder, "groups", rondo, jetcd));
  }

  /** Passes the tables to {@code output}, in Markdown. */
  static void run(FrontSettings settings, Consumer<String> output) throws Exception {
    OneAddressBenchmark benchmark = new OneAddressBenchmark(settings);
    try {
      benchmark.startProcesses();
      output.accept(
          "%s; clients for each front and role: %d.%n"
              .formatted(EtcdBackend.any(), settings.clientsPerRole()));
      if (settings.includes(FrontPart.FAULTS)) {
        benchmark.measureFaults(output);
      }
      if (settings.includes(FrontPart.COST)) {
        benchmark.report("counting connections");
        output.accept(ConnectionCost.measure(settings, benchmark.processes));
      }
    } finally {
      benchmark.processes.forEach(ClientProcess::close);
    }
  }

  private void startProcesses() throws IOException {
    for (Contestant contestant : settings.contestants()) {
      processes.add(ClientProcess.startForGroups(contestant));
    }
    for (ClientProcess process : processes) {
      process.awaitReady();
    }
  }

  /** If a round fails, the tables still show the rounds before it. */
  private void measureFaults(Consumer<String> output) throws Exception {
    FrontResults results = new FrontResults(settings.fronts());
    try (Certificates certificates = Certificates.forOneAddress()) {
      for (FrontSecurity security : settings.securities()) {
        measureFaults(
            Optional.of(certificates).filter(any -> security == FrontSecurity.TLS_LOGIN), results);
      }
    } finally {
      String names = processes.stream().map(ClientProcess::name).collect(Collectors.joining(" / "));
      output.accept(
          "Faults of %d s; rounds: %d. A cell has %s.%n"
              .formatted(settings.length().toSeconds(), settings.rounds(), names));
      output.accept(results.tables());
    }
  }

  private void measureFaults(Optional<Certificates> certificates, FrontResults results)
      throws Exception {
    String suffix = certificates.isPresent() ? "; TLS, login" : "";
    report("warming up" + suffix);
    var unused =
        FrontRound.run(settings, processes, certificates, FrontFault.FOLLOWER_KILLED, WARM_UP);
    for (int round = 1; round <= settings.rounds(); round++) {
      for (FrontFault fault : settings.faults()) {
        report("round " + round + ", " + fault + suffix);
        results.add(
            fault + suffix,
            FrontRound.run(settings, processes, certificates, fault, settings.length()));
      }
    }
  }

  private void report(String progress) {
    System.err.println(Duration.between(start, Instant.now()).toSeconds() + " s: " + progress);
  }
}
