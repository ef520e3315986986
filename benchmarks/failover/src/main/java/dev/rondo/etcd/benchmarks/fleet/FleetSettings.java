package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.Lineup;
import dev.rondo.etcd.benchmarks.OptionParser;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The settings of a run, parsed from the command line. They do not change after the constructor.
 */
final class FleetSettings {
  static final String USAGE =
      """
      options:
        --sizes=10,100          how many clients a fleet has; only the largest gets the faults. The least and the
                                largest give the cost of one more client
        --rounds=3              how often each fleet is measured
        --clients=NAME,NAME     Rondo, jetcd; both by default
        --heartbeat-millis=N    adds Rondo with this heartbeat
        --liveness-millis=N     adds Rondo with this for both times of liveness(...), and so for its heartbeat if over 1 s
        --phases=NAME,NAME      start, idle, reads, leader, restart; all by default, and start in any case
        --idle-seconds=10       how long the fleet idles
        --phase-seconds=15      how long the other phases last at least; with less, leases cannot expire in them
        --limit-seconds=60      when a fleet that is not at work is given up
        --bcrypt-cost=10        from 4 to 31, and each step doubles the work of a login; the default is etcd's
        --profiles=FOLDER       leave a flight recording of each client's last fleet there; costs time of its own
      """;

  List<Integer> sizes = List.of(10, 100);
  int rounds = 3;
  List<String> clients = List.of("");
  OptionalInt heartbeatMillis = OptionalInt.empty();
  OptionalInt livenessMillis = OptionalInt.empty();
  private Set<FleetPhase> phases = EnumSet.allOf(FleetPhase.class);
  private int idleSeconds = 10;
  private int phaseSeconds = 15;
  Duration limit = Duration.ofMinutes(1);
  int bcryptCost = 10;
  final Lineup lineup = new Lineup();

  FleetSettings(List<String> options) {
    new OptionParser(USAGE)
        .on("--sizes", option -> sizes = option.numbers())
        .on("--rounds", option -> rounds = option.number())
        .on("--clients", option -> clients = option.list())
        .on("--heartbeat-millis", option -> heartbeatMillis = OptionalInt.of(option.number()))
        .on("--liveness-millis", option -> livenessMillis = OptionalInt.of(option.number()))
        .on("--phases", option -> phases = option.some(FleetPhase.class))
        .on("--idle-seconds", option -> idleSeconds = option.number())
        .on("--phase-seconds", option -> phaseSeconds = option.number())
        .on("--limit-seconds", option -> limit = option.seconds())
        .on("--bcrypt-cost", option -> bcryptCost = validCost(option.number()))
        .on("--profiles", lineup::setProfiles)
        .parse(options);
  }

  /** etcd would replace any other cost with its default. */
  private static int validCost(int cost) {
    if (cost < 4 || cost > 31) {
      throw new IllegalArgumentException("--bcrypt-cost must be 4 to 31, was " + cost);
    }
    return cost;
  }

  /** Returns the phases of a fleet of this size, in their order. */
  Set<FleetPhase> phases(int size) {
    Set<FleetPhase> chosen = EnumSet.copyOf(phases);
    if (size < Collections.max(sizes)) {
      chosen.retainAll(Set.of(FleetPhase.IDLE));
    }
    chosen.add(FleetPhase.START);
    return chosen;
  }

  Duration leastLength(FleetPhase phase) {
    return Duration.ofSeconds(phase.isIdle() ? idleSeconds : phaseSeconds);
  }
}
