package dev.rondo.etcd.benchmarks.start;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Collects the times of all rounds, and prints their medians and their ratios to jetcd's. */
final class StartTable {
  private final Map<String, Map<String, List<Double>>> millis = new LinkedHashMap<>();

  void add(String what, Contestant client, Duration time) {
    millis
        .computeIfAbsent(what, absent -> new LinkedHashMap<>())
        .computeIfAbsent(client.name(), absent -> new ArrayList<>())
        .add(time.toNanos() / 1e6);
  }

  String markdown() {
    StringBuilder table =
        new StringBuilder("| what | client | ms | to jetcd's |\n|---|---|--:|--:|\n");
    millis.forEach(
        (what, clients) -> {
          List<Double> jetcd = requireNonNull(clients.get(Contestant.JETCD));
          clients.forEach((client, own) -> table.append(line(what, client, own, jetcd)));
        });
    return table.toString();
  }

  private static String line(String what, String client, List<Double> own, List<Double> jetcd) {
    double[] ratios =
        IntStream.range(0, own.size()).mapToDouble(i -> own.get(i) / jetcd.get(i)).toArray();
    return String.format(
        Locale.ROOT,
        "| %s | %s | %,.0f | %s |%n",
        what,
        client,
        Spread.of(own.stream().mapToDouble(Double::doubleValue).toArray()).median(),
        client.equals(Contestant.JETCD) ? "1" : Spread.of(ratios).cell("%.2f", ""));
  }
}
