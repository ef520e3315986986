package dev.rondo.etcd.benchmarks.front;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * How much longer Rondo's clients have waited behind a front than those with an endpoint for each
 * member in the same round. Elections vary by more than that from round to round.
 */
final class ExtraWaits {
  private static final List<ToLongFunction<GroupFigures>> NANOS =
      List.of(
          figures -> figures.reads().longestNanos(),
          figures -> figures.writes().longestNanos(),
          figures -> figures.events().longest().toNanos());

  private record Pair(GroupFigures behindFront, GroupFigures baseline) {}

  private final Set<FrontKind> fronts = EnumSet.noneOf(FrontKind.class);
  private final Map<String, Map<FrontKind, List<Pair>>> rows = new LinkedHashMap<>();

  void add(String row, Map<RemoteGroup, GroupFigures> round) {
    Map<FrontKind, GroupFigures> ofRondo = new EnumMap<>(FrontKind.class);
    round.forEach(
        (group, figures) -> {
          if (group.isRondo()) {
            ofRondo.put(group.front(), figures);
          }
        });
    GroupFigures baseline = ofRondo.remove(FrontKind.ENDPOINTS);
    if (baseline == null) {
      return;
    }
    fronts.addAll(ofRondo.keySet());
    ofRondo.forEach(
        (front, figures) ->
            rows.computeIfAbsent(row, any -> new EnumMap<>(FrontKind.class))
                .computeIfAbsent(front, any -> new ArrayList<>())
                .add(new Pair(figures, baseline)));
  }

  /** Returns the means of the rounds; nothing if there was nothing to compare. */
  String table() {
    if (rows.isEmpty()) {
      return "";
    }
    FrontTable table = new FrontTable("fault", fronts);
    rows.forEach(
        (row, cells) ->
            cells.forEach(
                (front, rounds) ->
                    NANOS.forEach(nanos -> table.add(row, front, meanExtra(rounds, nanos)))));
    return table.under(
        "By how many seconds Rondo's longest read / write / event was longer than with an endpoint"
            + " for each member, on average");
  }

  private static String meanExtra(List<Pair> rounds, ToLongFunction<GroupFigures> nanos) {
    long sum = 0;
    for (Pair round : rounds) {
      sum += nanos.applyAsLong(round.behindFront()) - nanos.applyAsLong(round.baseline());
    }
    return String.format(Locale.ROOT, "%+.2f", sum / 1e9 / rounds.size());
  }
}
