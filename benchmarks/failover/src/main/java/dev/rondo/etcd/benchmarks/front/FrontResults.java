package dev.rondo.etcd.benchmarks.front;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The figures of all rounds, and their tables. */
final class FrontResults {
  private final Set<FrontKind> fronts;
  private final Map<String, Map<RemoteGroup, List<GroupFigures>>> rows = new LinkedHashMap<>();
  private final ExtraWaits extraWaits = new ExtraWaits();

  FrontResults(Set<FrontKind> fronts) {
    this.fronts = fronts;
  }

  void add(String row, Map<RemoteGroup, GroupFigures> round) {
    var all = rows.computeIfAbsent(row, any -> new LinkedHashMap<>());
    round.forEach(
        (group, figures) -> all.computeIfAbsent(group, any -> new ArrayList<>()).add(figures));
    extraWaits.add(row, round);
  }

  /** Returns a table for each figure. A cell has the contestants in the order of the rounds. */
  String tables() {
    return medians(figures -> figures.reads().longestNanos())
            .under("The median of the rounds' longest reads, in seconds")
        + medians(figures -> figures.writes().longestNanos()).under("The same for writes")
        + medians(GroupFigures::longestCallNanos).under("The same for all calls")
        + medians(figures -> figures.events().longest().toNanos()).under("The same for events")
        + table(figures -> figures.reads().cell())
            .under("The longest read in seconds (failed reads)")
        + table(figures -> figures.writes().cell())
            .under("The longest write in seconds (failed writes)")
        + table(figures -> figures.events().cell()).under("The latest event in seconds")
        + table(figures -> figures.lostLeases() + ", " + figures.lostLocks())
            .under("Lost leases, lost locks")
        + table(RemoteGroup::isRondo, figures -> figures.firstReads().cell())
            .under(
                "The longest first read of a Rondo client that is built during the fault, in seconds (failed reads)")
        + extraWaits.table();
  }

  private FrontTable medians(ToLongFunction<GroupFigures> nanos) {
    FrontTable table = new FrontTable("fault", fronts);
    for (FrontKind front : fronts) {
      rows.forEach(
          (row, groups) ->
              Ranking.cells(seconds(groups, front, nanos))
                  .forEach(cell -> table.add(row, front, cell)));
    }
    return table;
  }

  /** Returns a time of each round, for each contestant behind this front. */
  private static List<double[]> seconds(
      Map<RemoteGroup, List<GroupFigures>> groups,
      FrontKind front,
      ToLongFunction<GroupFigures> nanos) {
    return groups.entrySet().stream()
        .filter(group -> group.getKey().front() == front)
        .map(
            group ->
                group.getValue().stream()
                    .mapToDouble(round -> nanos.applyAsLong(round) / 1e9)
                    .toArray())
        .toList();
  }

  private FrontTable table(Function<GroupFigures, String> figure) {
    return table(any -> true, figure);
  }

  private FrontTable table(Predicate<RemoteGroup> isShown, Function<GroupFigures, String> figure) {
    FrontTable table = new FrontTable("fault", fronts);
    rows.forEach(
        (row, groups) ->
            groups.forEach(
                (group, rounds) -> {
                  if (isShown.test(group)) {
                    table.add(
                        row,
                        group.front(),
                        figure.apply(rounds.stream().reduce(GroupFigures::plus).orElseThrow()));
                  }
                }));
    return table;
  }
}
