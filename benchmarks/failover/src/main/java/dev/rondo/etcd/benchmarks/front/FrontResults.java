package dev.rondo.etcd.benchmarks.front;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The figures of all rounds, and their tables. */
final class FrontResults {
  private final Set<FrontKind> fronts;
  private final Map<String, Map<RemoteGroup, GroupFigures>> rows = new LinkedHashMap<>();
  private final ExtraWaits extraWaits = new ExtraWaits();

  FrontResults(Set<FrontKind> fronts) {
    this.fronts = fronts;
  }

  void add(String row, Map<RemoteGroup, GroupFigures> round) {
    Map<RemoteGroup, GroupFigures> all = rows.computeIfAbsent(row, any -> new LinkedHashMap<>());
    round.forEach((group, figures) -> all.merge(group, figures, GroupFigures::plus));
    extraWaits.add(row, round);
  }

  /** Returns a table for each figure. A cell has the contestants in the order of the rounds. */
  String tables() {
    return table(figures -> figures.reads().cell())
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

  private FrontTable table(Function<GroupFigures, String> figure) {
    return table(any -> true, figure);
  }

  private FrontTable table(Predicate<RemoteGroup> isShown, Function<GroupFigures, String> figure) {
    FrontTable table = new FrontTable("fault", fronts);
    rows.forEach(
        (row, groups) ->
            groups.forEach(
                (group, figures) -> {
                  if (isShown.test(group)) {
                    table.add(row, group.front(), figure.apply(figures));
                  }
                }));
    return table;
  }
}
