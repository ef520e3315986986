package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.Lineup;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The settings of a run, parsed from the command line. They do not change after the constructor.
 */
final class ThroughputSettings {
  static final String USAGE =
      """
      options:
        --rounds=5              how often each row is measured
        --round-millis=700      how long each client's turn in a row lasts
        --warm-up-millis=24000  how long each Java client runs before anything counts
        --callers=1,8,64,512    how many calls at a time
        --operations=put,get    what the callers do
        --value-bytes=100       the size of each value
        --leader=ibm            which member leads: ibm, first, last; each gets a table
        --clients=NAME,NAME     rondo, leader-first, batching, batching-before, exactly-once, jetcd-over-rondo,
                                jetcd, ibm, go; all by default
        --profiles=FOLDER       leave a flight recording of each Java client there; costs time of its own
      """;

  final TurnSettings turns = new TurnSettings(5, 700, 24_000);
  int valueBytes = 100;
  private List<Integer> callers = List.of(1, 8, 64, 512);
  private Set<LoadOperation> operations = EnumSet.allOf(LoadOperation.class);
  Set<ThroughputClient> clients = EnumSet.allOf(ThroughputClient.class);
  Set<LeaderPlace> leaders = EnumSet.of(LeaderPlace.IBM);
  final Lineup lineup = new Lineup();

  ThroughputSettings(List<String> options) {
    turns
        .addTo(new OptionParser(USAGE))
        .on("--value-bytes", option -> valueBytes = option.number())
        .on("--callers", option -> callers = option.numbers())
        .on("--operations", option -> operations = option.some(LoadOperation.class))
        .on("--clients", option -> clients = option.some(ThroughputClient.class))
        .on("--leader", option -> leaders = option.some(LeaderPlace.class))
        .on("--profiles", lineup::setProfiles)
        .parse(options);
  }

  /** Returns each selected operation with each selected number of callers. */
  List<LoadShape> rows() {
    return rows(callers);
  }

  /** Returns each selected operation with each of these numbers of callers. */
  List<LoadShape> rows(List<Integer> numbers) {
    return operations.stream()
        .flatMap(
            operation ->
                numbers.stream().map(number -> new LoadShape(operation, number, valueBytes)))
        .toList();
  }
}
