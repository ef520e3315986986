package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The figures of one library in one {@link ShortFault}, over all rounds. Not thread-safe. */
final class FigureColumn {
  private record Series(List<Double> values, Function<double[], String> format) {}

  private final Map<String, Series> figures = new LinkedHashMap<>();

  /** Adds to a figure such as "3 of 45". */
  void addShare(String label, long part, int whole) {
    add(
        label,
        IntStream.range(0, whole).mapToDouble(i -> i < part ? 1 : 0),
        all -> Math.round(DoubleStream.of(all).sum()) + " of " + all.length);
  }

  void addFailed(String label, List<TimedCall> calls) {
    addShare(label, calls.stream().filter(call -> !call.hasSucceeded()).count(), calls.size());
  }

  void addLongestCall(List<TimedCall> calls) {
    calls.forEach(call -> addLongest("Longest call, s", call.seconds()));
  }

  void addLongest(String label, double value) {
    add(label, DoubleStream.of(value), all -> decimal(Spread.of(all).greatest()));
  }

  void addMedian(String label, double value) {
    add(label, DoubleStream.of(value), all -> decimal(Spread.of(all).median()));
  }

  private void add(String label, DoubleStream values, Function<double[], String> format) {
    Series series = figures.computeIfAbsent(label, any -> new Series(new ArrayList<>(), format));
    values.forEach(series.values::add);
  }

  private static String decimal(double value) {
    return MarkdownTable.figure("%.1f", value);
  }

  /** Returns the text of each figure by its label, in the order in which they were first added. */
  Map<String, String> cells() {
    Map<String, String> cells = new LinkedHashMap<>();
    figures.forEach(
        (label, series) ->
            cells.put(
                label, series.format.apply(series.values.stream().mapToDouble(x -> x).toArray())));
    return cells;
  }
}
