package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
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
        --fault-seconds=8       for how long a member is faulty
        --per-role=3            how many clients each contestant has for each front and role
        --start-seconds=5       for how long connections count as those of a client's start
        --idle-seconds=10       for how long connections are counted after that
        --exactly-once          lets Rondo write exactly once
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
  private boolean writesExactlyOnce;
  private boolean showsFailures;

  /**
   * Parses the options of the command line.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  FrontSettings(List<String> options, List<Contestant> known) {
    contestants = known;
    new OptionParser(USAGE)
        .on("--tables", option -> parts = option.some(FrontPart.class))
        .on("--fronts", option -> fronts = option.some(FrontKind.class))
        .on("--faults", option -> faults = option.some(FrontFault.class))
        .on("--security", option -> securities = option.some(FrontSecurity.class))
        .on("--clients", option -> contestants = OptionValues.clients(option.list(), contestants))
        .on("--rounds", option -> rounds = option.number())
        .on("--fault-seconds", option -> length = option.seconds())
        .on("--per-role", option -> clientsPerRole = option.number())
        .on("--start-seconds", option -> start = option.seconds())
        .on("--idle-seconds", option -> idle = option.seconds())
        .on("--exactly-once", option -> writesExactlyOnce = true)
        .on("--show-failures", option -> showsFailures = true)
        .parse(options);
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
    String flag = "-D" + Contestant.WRITES_EXACTLY_ONCE + "=" + writesExactlyOnce;
    return contestants.stream().map(each -> each.isJvm() ? each.withFlag(flag) : each).toList();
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
