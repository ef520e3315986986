package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Runs each fault once per round, and prints a table. Each round begins with another row, so that
 * other load on the machine affects all rows alike.
 */
public final class FailoverBenchmark {
  private static final int TRIES = 3;

  private final FailoverSettings failoverSettings;
  private final EtcdBackend backend;
  private final List<Contestant> clients;
  private final Instant start = Instant.now();

  private FailoverBenchmark(
      FailoverSettings failoverSettings, EtcdBackend backend, List<Contestant> clients) {
    this.failoverSettings = failoverSettings;
    this.backend = backend;
    this.clients = clients;
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        FailoverSettings.USAGE,
        (folder, options) -> {
          var known = Contestant.withEarlierRondo("rondo.RondoUnderFaults", clients(folder));
          System.out.print(run(options, known));
        });
  }

  private static List<Contestant> clients(Path folder) throws IOException {
    Contestant bridged = Contestant.jetcdOverRondo(folder, "jetcd.JetcdUnderFaults");
    return Contestant.withGo(
        folder,
        "faults",
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderFaults"),
        Contestant.built(
            folder, Contestant.EXACTLY_ONCE, "rondo-and-stub", "rondo.ExactlyOnceUnderFaults"),
        bridged,
        bridged.exactlyOnce(),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"),
        Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmUnderFaults"));
  }

  /**
   * Returns the table in Markdown.
   *
   * @param options as on the command line
   * @param clients all available clients
   * @throws IllegalArgumentException if an option is invalid
   * @throws IllegalStateException if there is no etcd, or if a round fails repeatedly
   */
  static String run(List<String> options, List<Contestant> clients)
      throws IOException, InterruptedException {
    FailoverSettings failoverSettings = new FailoverSettings(options);
    EtcdBackend backend = EtcdBackend.any();
    return new FailoverBenchmark(failoverSettings, backend, failoverSettings.clients(clients))
        .run();
  }

  private String run() throws IOException, InterruptedException {
    List<FailoverRow> failoverRows = new ArrayList<>(failoverSettings.rows());
    tell(
        "%d rows, %d rounds, %d clients on %s: about %d minutes"
            .formatted(
                failoverRows.size(),
                failoverSettings.rounds(),
                clients.size(),
                backend,
                Math.max(1, failoverSettings.estimate().toMinutes())));
    FailoverResults failoverResults = new FailoverResults(failoverRows);
    for (int i = 0; i < failoverSettings.rounds(); i++) {
      for (FailoverRow failoverRow : failoverRows) {
        tell("round " + (i + 1) + ": " + failoverRow);
        measure(failoverRow)
            .forEach((client, figures) -> failoverResults.add(failoverRow, client, figures));
      }
      Collections.rotate(failoverRows, 1);
    }
    return FailoverTable.of(failoverResults, failoverSettings, backend.toString());
  }

  /** Measures one row. A round that fails before its fault is repeated. */
  private Map<String, Figures> measure(FailoverRow failoverRow)
      throws IOException, InterruptedException {
    for (int i = 1; ; i++) {
      try {
        return new FailoverRound(failoverSettings, failoverRow, this::tell).run(backend, clients);
      } catch (IllegalStateException e) {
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
