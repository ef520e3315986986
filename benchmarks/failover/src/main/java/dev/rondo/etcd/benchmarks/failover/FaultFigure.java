package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.Spread;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The figure of one table.
 *
 * @param cells gets the rounds of each client of a column, and returns a text for each client
 */
record FaultFigure(String caption, Function<List<List<PartyResult>>, List<String>> cells) {
  /** The text for a client that had no role for a figure. */
  static final String NONE = "-";

  /** The figures in the order of the tables. */
  static final List<FaultFigure> ALL =
      List.of(
          ranked("The longest call", PartyResult::longestCall),
          each(
              "The calls that took over 1 s, in % of those from the fault on",
              FaultFigure::slowShare),
          counted("Failed writes", round -> round.writes().failed(), round -> round.writes().all()),
          ranked("The latest event", round -> round.events().seconds()),
          counted(
              "Lost leases", round -> round.keys().lostLeases(), round -> round.keys().holders()),
          counted("Lost locks", round -> round.keys().lostLocks(), round -> round.keys().holders()),
          counted("Failed reads", round -> round.reads().failed(), round -> round.reads().all()),
          counted(
              "Writes that were applied twice",
              round -> round.keys().appliedTwice(),
              round -> round.writes().all()),
          each("Events that were skipped, repeated or out of order", FaultFigure::disorder),
          ranked("The longest read", round -> round.reads().longest()),
          ranked("The longest write", round -> round.writes().longest()),
          worst("The longest read", round -> round.reads().longest()),
          worst("The longest write", round -> round.writes().longest()),
          worst("The latest event", round -> round.events().seconds()),
          worst(
              "The longest first read of a client that is built during the fault",
              round -> round.firstReads().longest()),
          counted(
              "Failed first reads",
              round -> round.firstReads().failed(),
              round -> round.firstReads().all()),
          median(
              "Successful calls per second in the fault, relative to those before",
              "%.2f",
              PartyResult::rate),
          median(
              "The 99th percentile of the reads before the fault, in ms",
              "%.1f",
              round -> 1e3 * round.healthyP99()),
          median(
              "The 99th percentile of the reads in the fault, in ms",
              "%.1f",
              round -> 1e3 * round.faultyP99()),
          median(
              "The mean of the reads in the fault, in ms",
              "%.1f",
              round -> 1e3 * round.faultyMean()),
          median(
              "The seconds until a caller uses the recovered member again",
              "%.1f",
              PartyResult::usedAgain));

  private static FaultFigure each(String caption, Function<List<PartyResult>, String> cell) {
    return new FaultFigure(caption, clients -> clients.stream().map(cell).toList());
  }

  private static FaultFigure ranked(String what, ToDoubleFunction<PartyResult> seconds) {
    return new FaultFigure(
        what + " in seconds, as the median of the rounds",
        clients -> {
          List<double[]> times = clients.stream().map(rounds -> known(rounds, seconds)).toList();
          Iterator<String> cells =
              Ranking.cells(times.stream().filter(own -> own.length > 0).toList()).iterator();
          return times.stream().map(own -> own.length > 0 ? cells.next() : NONE).toList();
        });
  }

  private static FaultFigure worst(String what, ToDoubleFunction<PartyResult> seconds) {
    return each(
        what + " in seconds, in the worst round",
        rounds -> text("%.2f", known(rounds, seconds), Spread::greatest));
  }

  private static FaultFigure median(
      String what, String format, ToDoubleFunction<PartyResult> figure) {
    return each(
        what + ", as the median of the rounds",
        rounds -> text(format, known(rounds, figure), Spread::median));
  }

  private static FaultFigure counted(
      String what, ToLongFunction<PartyResult> some, ToLongFunction<PartyResult> all) {
    return each(
        what + " in all rounds",
        rounds -> sum(rounds, all) == 0 ? NONE : sum(rounds, some) + " of " + sum(rounds, all));
  }

  /** A share that is not zero never shows as zero. */
  private static String slowShare(List<PartyResult> rounds) {
    long slow = sum(rounds, round -> round.reads().slow() + round.writes().slow());
    long all = sum(rounds, round -> round.reads().all() + round.writes().all());
    if (slow == 0) {
      return all == 0 ? NONE : "0";
    }
    return MarkdownTable.figure("%.1f", Math.max(0.1, 100.0 * slow / all));
  }

  private static String disorder(List<PartyResult> rounds) {
    return known(rounds, round -> round.events().seconds()).length == 0
        ? NONE
        : Long.toString(sum(rounds, round -> round.events().disorder()));
  }

  private static double[] known(List<PartyResult> rounds, ToDoubleFunction<PartyResult> figure) {
    return rounds.stream().mapToDouble(figure).filter(value -> !Double.isNaN(value)).toArray();
  }

  private static long sum(List<PartyResult> rounds, ToLongFunction<PartyResult> count) {
    return rounds.stream().mapToLong(count).sum();
  }

  private static String text(String format, double[] rounds, ToDoubleFunction<Spread> summary) {
    return rounds.length == 0
        ? NONE
        : MarkdownTable.figure(format, summary.applyAsDouble(Spread.of(rounds)))
            .replace("Infinity", "not in the round");
  }
}
