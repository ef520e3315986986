package dev.rondo.etcd.benchmarks.start;

import static dev.rondo.etcd.benchmarks.failover.OptionValues.list;
import static dev.rondo.etcd.benchmarks.failover.OptionValues.number;

import java.time.Duration;
import java.util.List;

/** The settings of a run, parsed from the command line. */
final class StartSettings {
  static final String USAGE =
      """
      options:
        --rounds=15          how often each client starts
        --idle-copies=5      how many processes of each client are idle side by side
        --settle-seconds=10  how long they are idle before that is measured
        --idle-seconds=60    how long it is measured, three times in a row
        --jvm-flags=A,B      for all clients; none by default
      """;

  private int rounds = 15;
  private int idleCopies = 5;
  private Duration settle = Duration.ofSeconds(10);
  private Duration idle = Duration.ofMinutes(1);
  private List<String> jvmFlags = List.of();

  private StartSettings() {}

  static StartSettings parse(List<String> options) {
    StartSettings settings = new StartSettings();
    options.forEach(settings::set);
    return settings;
  }

  private void set(String option) {
    String[] nameAndValue = option.split("=", 2);
    String name = nameAndValue[0];
    String value = nameAndValue[nameAndValue.length - 1];
    switch (name) {
      case "--rounds" -> rounds = number(name, value);
      case "--idle-copies" -> idleCopies = number(name, value);
      case "--settle-seconds" -> settle = Duration.ofSeconds(number(name, value));
      case "--idle-seconds" -> idle = Duration.ofSeconds(number(name, value));
      case "--jvm-flags" -> jvmFlags = list(value);
      default -> throw new IllegalArgumentException("unknown option " + option + "\n" + USAGE);
    }
  }

  int rounds() {
    return rounds;
  }

  int idleCopies() {
    return idleCopies;
  }

  Duration settle() {
    return settle;
  }

  Duration idle() {
    return idle;
  }

  List<String> jvmFlags() {
    return jvmFlags;
  }
}
