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
  private static final String HEAD =
      """
      Puts of %d bytes on %s, %s. Traffic is calls / request bytes / response bytes per put. \
      Medians of %d rounds of %d ms, (least..greatest).

      | members | in flight | plain puts per second | exactly once | two puts in a txn | traffic, plain | traffic, exactly once |
      |--:|--:|--:|--:|--:|--:|--:|
      """;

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
    StringBuilder table =
        new StringBuilder(
            HEAD.formatted(
                PutLoad.VALUE_BYTES, backend, MarkdownTable.machine(), rounds, turn.toMillis()));
    for (int members : MEMBERS) {
      try (EtcdCluster cluster = SyncedDisks.cluster(backend).members(members).start();
          PutLoad plain = PutLoad.of(Etcd.builder().endpoints(cluster.endpoints()));
          PutLoad once = PutLoad.of(Etcd.builder().endpoints(cluster.endpoints()).exactlyOnce());
          PutLoad two = PutLoad.withSecondPut(Etcd.builder().endpoints(cluster.endpoints()))) {
        List<PutLoad> loads = List.of(plain, once, two);
        var unused = row(members, Collections.max(IN_FLIGHT), loads); // the warm-up
        IN_FLIGHT.forEach(inFlight -> table.append(row(members, inFlight, loads)));
      }
    }
    return table.toString();
  }

  private String row(int members, int inFlight, List<PutLoad> loads) {
    loads.forEach(PutLoad::resetTraffic);
    double[][] rates = new double[loads.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < loads.size(); i++) {
        int load = (round + i) % loads.size();
        rates[load][round] = loads.get(load).run(inFlight, turn);
      }
    }
    return String.format(
        Locale.ROOT,
        "| %d | %d | %,.0f | %s | %s | %s | %s |%n",
        members,
        inFlight,
        Spread.of(rates[0]).median(),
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
