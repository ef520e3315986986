package dev.rondo.etcd.benchmarks.watches;

import dev.rondo.etcd.benchmarks.Lineup;
import java.util.List;

/** The settings of a run, parsed from the command line. */
final class WatchBenchmarkSettings {
  static final String USAGE =
      """
      options:
        --rounds=7             rounds of each client
        --round-millis=5000    how long each listens, twice
        --warm-up-millis=2000  how long it does so before that is counted
        --watches=10000        how many idle watches are created
      """
          + Lineup.USAGE;

  private int rounds = 7;
  private long roundMillis = 5_000;
  private long warmUpMillis = 2_000;
  private int watches = 10_000;
  private final Lineup lineup = new Lineup();

  WatchBenchmarkSettings(List<String> options) {
    lineup
        .parser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> roundMillis = option.number())
        .on("--warm-up-millis", option -> warmUpMillis = option.number())
        .on("--watches", option -> watches = option.number())
        .parse(options);
  }

  int rounds() {
    return rounds;
  }

  long roundMillis() {
    return roundMillis;
  }

  long warmUpMillis() {
    return warmUpMillis;
  }

  int watches() {
    return watches;
  }

  Lineup lineup() {
    return lineup;
  }
}
