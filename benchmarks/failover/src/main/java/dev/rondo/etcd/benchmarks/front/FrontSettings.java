package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.failover.OptionValues;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The options of {@link OneAddressBenchmark}. */
final class FrontSettings {
  static final String USAGE =
      """
      options; a list has all of its values by default:
        --tables=NAME,NAME      faults, cost
        --fronts=NAME,NAME      endpoints, dns, haproxy, gateway, nginx
        --faults=NAME,NAME      follower-killed, follower-frozen, follower-isolated, leader-killed, leader-frozen,
                                leader-isolated, rolling-restart, second-fault. Isolation and second-fault need root
        --security=NAME,NAME    plaintext, tls-login
        --clients=NAME,NAME     Rondo, jetcd, Go
        --rounds=1              how often each cell of the faults is measured
        --seconds=8             for how long a member is faulty
        --per-role=3            how many clients each contestant has for each front and role
        --start-seconds=5       for how long connections count as those of a client's start
        --idle-seconds=10       for how long connections are counted after that
        --show-failures         prints the last failures of the calls to standard error
      """;

  /** The parts of the benchmark. */
  enum FrontPart {
    FAULTS,
    COST
  }

  private Set<FrontPart> parts = EnumSet.allOf(FrontPart.class);
  private Set<FrontKind> fronts = EnumSet.allOf(FrontKind.class);
  private Set<FrontFault> faults = EnumSet.allOf(FrontFault.class);
  private Set<FrontSecurity> securities = EnumSet.allOf(FrontSecurity.class);
  private List<Contestant> contestants;
  private int rounds = 1;
  private Duration length = Duration.ofSeconds(8);
  private int clientsPerRole = 3;
  private Duration start = Duration.ofSeconds(5);
  private Duration idle = Duration.ofSeconds(10);
  private boolean showsFailures;

  /**
   * Parses the options of the command line.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  FrontSettings(List<String> options, List<Contestant> known) {
    contestants = known;
    options.forEach(this::set);
  }

  private void set(String option) {
    String[] nameAndValue = option.split("=", 2);
    String name = nameAndValue[0];
    String value = nameAndValue[nameAndValue.length - 1];
    switch (name) {
      case "--tables" -> parts = OptionValues.some(EnumSet.allOf(FrontPart.class), name, value);
      case "--fronts" -> fronts = OptionValues.some(EnumSet.allOf(FrontKind.class), name, value);
      case "--faults" -> faults = OptionValues.some(EnumSet.allOf(FrontFault.class), name, value);
      case "--security" ->
          securities = OptionValues.some(EnumSet.allOf(FrontSecurity.class), name, value);
      case "--clients" -> contestants = OptionValues.clients(OptionValues.list(value), contestants);
      case "--rounds" -> rounds = OptionValues.number(name, value);
      case "--seconds" -> length = Duration.ofSeconds(OptionValues.number(name, value));
      case "--per-role" -> clientsPerRole = OptionValues.number(name, value);
      case "--start-seconds" -> start = Duration.ofSeconds(OptionValues.number(name, value));
      case "--idle-seconds" -> idle = Duration.ofSeconds(OptionValues.number(name, value));
      case "--show-failures" -> showsFailures = true;
      default -> throw new IllegalArgumentException("unknown option " + option + "\n" + USAGE);
    }
  }

  boolean includes(FrontPart part) {
    return parts.contains(part);
  }

  Set<FrontKind> fronts() {
    return fronts;
  }

  Set<FrontFault> faults() {
    return faults;
  }

  Set<FrontSecurity> securities() {
    return securities;
  }

  List<Contestant> contestants() {
    return contestants;
  }

  int rounds() {
    return rounds;
  }

  Duration length() {
    return length;
  }

  int clientsPerRole() {
    return clientsPerRole;
  }

  Duration start() {
    return start;
  }

  Duration idle() {
    return idle;
  }

  boolean showsFailures() {
    return showsFailures;
  }
}
