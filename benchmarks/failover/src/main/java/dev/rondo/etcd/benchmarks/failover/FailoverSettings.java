package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The settings of a run, parsed from the command line. */
final class FailoverSettings {
  static final String USAGE =
      """
      options:
        --rounds=5              how often each row is measured
        --transport=NAME,NAME   plaintext, tls; both by default
        --faults=NAME,NAME      kill, freeze, black-hole, rolling-restart; all by default
        --victims=NAME,NAME     follower, leader; both by default
        --clients=NAME,NAME     Rondo, jetcd, IBM, Go; all by default
        --fault-seconds=10      how long a member is down, frozen or silent
        --warm-up-seconds=5     how long clients call before anything counts
        --before-seconds=4      how long they are watched before the fault
        --after-seconds=12      and after it
        --readers=4             threads that read, for each client
        --writers=4             threads that write, for each client
        --pause-millis=30       the pause of a thread after each call
        --distance-millis=100   how long data travels between clients and members, and back; 0 by default
      """;

  /**
   * The remaining time of a round: the start of the cluster and the clients, the end of calls in
   * flight, and the search for duplicate writes.
   */
  private static final Duration BESIDES = Duration.ofSeconds(9);

  private static final Duration ROLLING = Duration.ofSeconds(5);

  private int rounds = 5;
  private Set<ClientTransport> clientTransports = EnumSet.allOf(ClientTransport.class);
  private Set<FailoverFault> failoverFaults = EnumSet.allOf(FailoverFault.class);
  private Set<FaultedMember> faultedMembers = EnumSet.allOf(FaultedMember.class);
  private List<String> clients = List.of("");
  private Duration fault = Duration.ofSeconds(10);
  private Duration warmUp = Duration.ofSeconds(5);
  private Duration before = Duration.ofSeconds(4);
  private Duration after = Duration.ofSeconds(12);
  private int readers = 4;
  private int writers = 4;
  private int pauseMillis = 30;
  private int distanceMillis;

  FailoverSettings(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--transport", option -> clientTransports = option.some(ClientTransport.class))
        .on("--faults", option -> failoverFaults = option.some(FailoverFault.class))
        .on(
            "--victims",
            option -> {
              faultedMembers = option.some(EnumSet.complementOf(EnumSet.of(FaultedMember.EACH)));
              faultedMembers.add(FaultedMember.EACH); // a rolling restart hits every member
            })
        .on("--clients", option -> clients = option.list())
        .on("--fault-seconds", option -> fault = option.seconds())
        .on("--warm-up-seconds", option -> warmUp = option.seconds())
        .on("--before-seconds", option -> before = option.seconds())
        .on("--after-seconds", option -> after = option.seconds())
        .on("--readers", option -> readers = option.number())
        .on("--writers", option -> writers = option.number())
        .on("--pause-millis", option -> pauseMillis = option.number())
        .on("--distance-millis", option -> distanceMillis = option.number())
        .parse(options);
    if (rows().isEmpty()) {
      throw new IllegalArgumentException("these options leave nothing to measure: " + options);
    }
  }

  List<FailoverRow> rows() {
    List<FailoverRow> failoverRows = new ArrayList<>();
    for (ClientTransport clientTransport : clientTransports) {
      for (FailoverFault chosen : failoverFaults) {
        for (FaultedMember faultedMember : chosen.victims()) {
          if (faultedMembers.contains(faultedMember)) {
            failoverRows.add(new FailoverRow(clientTransport, chosen, faultedMember));
          }
        }
      }
    }
    return failoverRows;
  }

  /** Returns the clients in {@code known} that the options select. */
  List<Contestant> clients(List<Contestant> known) {
    return OptionValues.clients(clients, known);
  }

  /** Returns the approximate duration of the whole run. */
  Duration estimate() {
    Duration all = Duration.ZERO;
    for (FailoverRow failoverRow : rows()) {
      all = all.plus(BESIDES).plus(warmUp).plus(before).plus(after);
      all = all.plus(failoverRow.victim() == FaultedMember.EACH ? ROLLING : fault);
    }
    return all.multipliedBy(rounds);
  }

  int rounds() {
    return rounds;
  }

  Duration fault() {
    return fault;
  }

  Duration warmUp() {
    return warmUp;
  }

  Duration before() {
    return before;
  }

  Duration after() {
    return after;
  }

  int readers() {
    return readers;
  }

  int writers() {
    return writers;
  }

  /** Returns the round trip between clients and members, besides that of this machine. */
  Duration distance() {
    return Duration.ofMillis(distanceMillis);
  }

  Duration pause() {
    return Duration.ofMillis(pauseMillis);
  }
}
