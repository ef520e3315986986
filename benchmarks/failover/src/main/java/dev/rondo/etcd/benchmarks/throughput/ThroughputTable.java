package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.MedianInterval;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Collects the turns of all rounds, and prints their medians. */
final class ThroughputTable {
  private static final String HEAD =
      """
      | call | callers | client | calls per second | to the fastest other | to plain Rondo | p99, ms | etcd's CPU, µs | client's CPU, µs | JIT, % | at each member, % |
      |---|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|
      """;

  private final Map<LoadShape, Map<ThroughputClient, List<TurnFigures>>> rows =
      new LinkedHashMap<>();

  void add(LoadShape row, ThroughputClient client, TurnFigures turn) {
    rows.computeIfAbsent(row, absent -> new EnumMap<>(ThroughputClient.class))
        .computeIfAbsent(client, absent -> new ArrayList<>())
        .add(turn);
  }

  String markdown() {
    StringBuilder table = new StringBuilder(HEAD);
    rows.forEach((row, clients) -> table.append(lines(row, clients)));
    return table.toString();
  }

  private static String lines(LoadShape row, Map<ThroughputClient, List<TurnFigures>> clients) {
    Optional<List<TurnFigures>> fastest = fastestOther(clients);
    Optional<List<TurnFigures>> plain = Optional.ofNullable(clients.get(ThroughputClient.RONDO));
    StringBuilder lines = new StringBuilder();
    clients.forEach(
        (client, turns) ->
            lines.append(
                String.format(
                    Locale.ROOT,
                    "| %s | %d | %s | %,.0f | %s | %s | %.1f | %.0f | %.0f | %.0f | %s |%n",
                    row.operation(),
                    row.callers(),
                    client.title(),
                    median(turns, TurnFigures::callsPerSecond),
                    fastest.map(other -> ratio(turns, other)).orElse(""),
                    plain.filter(any -> !client.isOther()).map(own -> ratio(turns, own)).orElse(""),
                    median(turns, TurnFigures::p99Millis),
                    median(turns, TurnFigures::etcdMicrosPerCall),
                    median(turns, TurnFigures::clientMicrosPerCall),
                    median(turns, TurnFigures::jitPercent),
                    shares(turns))));
    return lines.toString();
  }

  /** Returns the turns of the other client with the highest median, if one took part. */
  private static Optional<List<TurnFigures>> fastestOther(
      Map<ThroughputClient, List<TurnFigures>> clients) {
    return clients.entrySet().stream()
        .filter(client -> client.getKey().isOther())
        .map(Map.Entry::getValue)
        .max(Comparator.comparingDouble(turns -> median(turns, TurnFigures::callsPerSecond)));
  }

  private static String shares(List<TurnFigures> turns) {
    return turns.stream()
        .map(TurnFigures::requests)
        .reduce(MemberRequests::plus)
        .orElseThrow()
        .shares();
  }

  private static double median(List<TurnFigures> turns, ToDoubleFunction<TurnFigures> figure) {
    return Spread.of(turns.stream().mapToDouble(figure).toArray()).median();
  }

  /** Compares the calls per second within each round. */
  private static String ratio(List<TurnFigures> turns, List<TurnFigures> base) {
    if (turns.equals(base)) {
      return "1";
    }
    double[] ratios =
        IntStream.range(0, turns.size())
            .mapToDouble(i -> turns.get(i).callsPerSecond() / base.get(i).callsPerSecond())
            .toArray();
    return Spread.of(ratios).cell("%.2f", "")
        + MedianInterval.of(ratios).map(interval -> " " + interval).orElse("");
  }
}
