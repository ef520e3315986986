package dev.rondo.etcd.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * What each client has measured in each round, for the rows of a table. Rows and clients keep the
 * order of their first results. Not thread-safe.
 *
 * @param <R> a row
 * @param <C> a client
 * @param <V> the result of one round
 */
public final class RoundResults<R, C, V> {
  private final Map<R, Map<C, List<V>>> rows = new LinkedHashMap<>();

  /** Adds the result of a client's next round. */
  public void add(R row, C client, V result) {
    rows.computeIfAbsent(row, any -> new LinkedHashMap<>())
        .computeIfAbsent(client, any -> new ArrayList<>())
        .add(result);
  }

  /** Returns the rows that have results. */
  public Set<R> rows() {
    return rows.keySet();
  }

  /** Returns the clients that have results in a row. */
  public Set<C> clients(R row) {
    return rows.getOrDefault(row, Map.of()).keySet();
  }

  /** Returns a client's results in the order of the rounds. */
  public List<V> rounds(R row, C client) {
    return rows.getOrDefault(row, Map.of()).getOrDefault(client, List.of());
  }

  /** Returns a figure of each round. */
  public double[] figures(R row, C client, ToDoubleFunction<V> figure) {
    return rounds(row, client).stream().mapToDouble(figure).toArray();
  }

  /** Returns the median of a figure. */
  public double median(R row, C client, ToDoubleFunction<V> figure) {
    return Spread.of(figures(row, client, figure)).median();
  }

  /** Returns a figure of each round, relative to that of {@code base} in the same round. */
  public double[] ratios(R row, C client, C base, ToDoubleFunction<V> figure) {
    double[] own = figures(row, client, figure);
    double[] others = figures(row, base, figure);
    return IntStream.range(0, own.length).mapToDouble(i -> own[i] / others[i]).toArray();
  }
}
