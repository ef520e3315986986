package dev.rondo.etcd.benchmarks.features;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.setup.SyncedDisks;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Measures an exactly-once put beside a plain put. They take short turns on one cluster, so that
 * other load on the machine affects both alike.
 */
public final class ExactlyOnceBenchmark {
  private static final String USAGE =
      """
      options:
        --rounds=10         how often each row is measured
        --round-millis=500  how long each turn lasts
      """;

  private static final List<Integer> MEMBERS = List.of(1, 3);
  private static final List<Integer> IN_FLIGHT = List.of(1, 8, 64);
  private static final String CAPTION =
      """
      Puts of %d bytes on %s, %s. Traffic is calls / request bytes / response bytes per put. \
      Medians of %d rounds of %d ms, (least..greatest)""";
  private static final List<String> FIGURES =
      List.of(
          "plain puts per second",
          "exactly once",
          "two puts in a txn",
          "traffic, plain",
          "traffic, exactly once");

  private int rounds = 10;
  private Duration turn = Duration.ofMillis(500);

  ExactlyOnceBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> turn = option.millis())
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments,
        USAGE,
        (folder, options) -> System.out.print(new ExactlyOnceBenchmark(options).run()));
  }

  /** Returns the table in Markdown. */
  String run() {
    EtcdBackend backend = EtcdBackend.any();
    var table = new MarkdownTable(List.of("members", "in flight"), FIGURES);
    for (int members : MEMBERS) {
      try (EtcdCluster cluster = SyncedDisks.cluster(backend).members(members).start();
          PutLoad plain = PutLoad.of(Etcd.builder().endpoints(cluster.endpoints()));
          PutLoad once = PutLoad.of(Etcd.builder().endpoints(cluster.endpoints()).exactlyOnce());
          PutLoad two = PutLoad.withSecondPut(Etcd.builder().endpoints(cluster.endpoints()))) {
        List<PutLoad> loads = List.of(plain, once, two);
        var unused = measure(Collections.max(IN_FLIGHT), loads); // the warm-up
        IN_FLIGHT.forEach(
            inFlight -> table.row(List.of(members, inFlight), measure(inFlight, loads)));
      }
    }
    return table.under(
        CAPTION.formatted(
            PutLoad.VALUE_BYTES, backend, MarkdownTable.machine(), rounds, turn.toMillis()));
  }

  private List<String> measure(int inFlight, List<PutLoad> loads) {
    loads.forEach(PutLoad::resetTraffic);
    double[][] rates = new double[loads.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < loads.size(); i++) {
        int load = (round + i) % loads.size();
        rates[load][round] = loads.get(load).run(inFlight, turn);
      }
    }
    return List.of(
        String.format(Locale.ROOT, "%,.0f", Spread.of(rates[0]).median()),
        ratio(rates[1], rates[0]),
        ratio(rates[2], rates[0]),
        loads.get(0).trafficCell(),
        loads.get(1).trafficCell());
  }

  private static String ratio(double[] rates, double[] plain) {
    return Spread.of(
            IntStream.range(0, rates.length).mapToDouble(i -> rates[i] / plain[i]).toArray())
        .cell("%.2f", "");
  }
}
