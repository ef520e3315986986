package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.OptionParser;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The options of a run. They do not change after the constructor. */
final class ShortFaultSettings {
  static final String USAGE =
      """
      options:
        --faults=NAME,NAME     outage, outage-one-member, stalls, packet-loss, defragmentation, follower-pause,
                               dns-outage, restart, leader-stops, starved; all by default
        --clients=NAME,NAME    Rondo, jetcd; both by default
        --outage-millis=4500   for how long the application loses its network, from 100 to 10000
        --stops=14             how often the leader is stopped
        --rounds=1             how often each fault is measured. The table covers all rounds together
        --show-failures        prints the last failures of the calls to standard error
      Needs root, ip and iptables. defragmentation also needs strace, and dns-outage needs dnsmasq.
      """;

  Set<ShortFault> faults = EnumSet.allOf(ShortFault.class);
  List<String> clients = List.of(""); // the beginnings of their names
  Duration outage = Duration.ofMillis(4500);
  int stops = 14;
  int rounds = 1;
  boolean showsFailures;

  /** Parses the options. An invalid one causes an {@link IllegalArgumentException}. */
  ShortFaultSettings(List<String> options) {
    new OptionParser(USAGE)
        .on("--faults", option -> faults = option.some(ShortFault.class))
        .on("--clients", option -> clients = option.list())
        .on("--outage-millis", option -> outage = option.millis())
        .on("--stops", option -> stops = option.number())
        .on("--rounds", option -> rounds = option.number())
        .flag("--show-failures", () -> showsFailures = true)
        .parse(options);
    if (outage.toMillis() < 100 || outage.toMillis() > 10_000) {
      throw new IllegalArgumentException(
          "--outage-millis must be from 100 to 10000, was " + outage.toMillis());
    }
  }
}
