package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Measures an exactly-once put beside a plain put. The two take short turns on one cluster, so that
 * other load on the machine affects both alike.
 */
public final class ExactlyOnceBenchmark {
  private static final List<Integer> MEMBERS = List.of(1, 3);
  private static final List<Integer> IN_FLIGHT = List.of(1, 8, 64);
  private static final String HEAD =
      """
      Puts of %d bytes on %s, %d processors, Java %d. Calls and the bytes of their messages are per put. \
      Medians of %d rounds of %d ms, (least..greatest).

      | members | in flight | put | calls | request bytes | response bytes | puts per second | of the plain put's |
      |--:|--:|---|--:|--:|--:|--:|--:|
      """;

  private final int rounds;
  private final Duration turn;

  ExactlyOnceBenchmark(int rounds, Duration turn) {
    if (rounds < 1 || turn.toMillis() < 1) {
      throw new IllegalArgumentException(
          "rounds and milliseconds must be at least 1, were " + rounds + " and " + turn.toMillis());
    }
    this.rounds = rounds;
    this.turn = turn;
  }

  /**
   * Prints the table. The arguments are the number of rounds and the milliseconds of a turn; 10 and
   * 500 by default.
   */
  public static void main(String[] arguments) {
    int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10;
    int millis = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 500;
    System.out.print(new ExactlyOnceBenchmark(rounds, Duration.ofMillis(millis)).run());
  }

  /** Returns the table in Markdown. */
  String run() {
    EtcdBackend backend = EtcdBackend.any();
    StringBuilder table =
        new StringBuilder(
            HEAD.formatted(
                PutLoad.VALUE_BYTES,
                backend,
                Runtime.getRuntime().availableProcessors(),
                Runtime.version().feature(),
                rounds,
                turn.toMillis()));
    for (int members : MEMBERS) {
      try (EtcdCluster cluster = backend.cluster().members(members).start();
          PutLoad plain = new PutLoad(Etcd.builder().endpoints(cluster.endpoints()));
          PutLoad once = new PutLoad(Etcd.builder().endpoints(cluster.endpoints()).exactlyOnce())) {
        var unused = rows(members, Collections.max(IN_FLIGHT), plain, once); // the warm-up
        IN_FLIGHT.forEach(inFlight -> table.append(rows(members, inFlight, plain, once)));
      }
    }
    return table.toString();
  }

  private String rows(int members, int inFlight, PutLoad plain, PutLoad once) {
    List<PutLoad> loads = List.of(plain, once);
    loads.forEach(PutLoad::resetTraffic);
    double[][] rates = new double[2][rounds];
    double[] ratios = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      int first = round % 2;
      for (int load : List.of(first, 1 - first)) {
        rates[load][round] = loads.get(load).run(inFlight, turn);
      }
      ratios[round] = rates[1][round] / rates[0][round];
    }
    String start = "| %d | %d ".formatted(members, inFlight);
    return start
        + cells("plain", plain, rates[0], "")
        + start
        + cells("exactly once", once, rates[1], Spread.of(ratios).cell("%.2f", ""));
  }

  private static String cells(String name, PutLoad load, double[] rates, String ratio) {
    return "| %s | %s | %s | %s |%n"
        .formatted(name, load.trafficCells(), Spread.of(rates).cell("%,.0f", ""), ratio);
  }
}
