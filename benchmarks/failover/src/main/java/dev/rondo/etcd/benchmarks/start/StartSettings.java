package dev.rondo.etcd.benchmarks.start;

import dev.rondo.etcd.benchmarks.OptionParser;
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

  StartSettings(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--idle-copies", option -> idleCopies = option.number())
        .on("--settle-seconds", option -> settle = option.seconds())
        .on("--idle-seconds", option -> idle = option.seconds())
        .on("--jvm-flags", option -> jvmFlags = option.list())
        .parse(options);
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
