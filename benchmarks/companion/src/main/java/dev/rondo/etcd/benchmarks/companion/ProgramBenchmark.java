package dev.rondo.etcd.benchmarks.companion;

import static dev.rondo.etcd.benchmarks.companion.CompanionBenchmark.line;
import static dev.rondo.etcd.benchmarks.companion.CompanionBenchmark.median;

import dev.rondo.etcd.benchmarks.companion.ServerProcesses.Durability;
import dev.rondo.etcd.benchmarks.companion.ServerProcesses.ServerKind;
import dev.rondo.etcd.benchmarks.companion.StubCallers.StubCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Measures the companion as a program, beside etcd. One cluster runs at a time. */
record ProgramBenchmark(int rounds, Duration round) {
  private static final Duration SETTLING = Duration.ofSeconds(30); // for the JIT compiler
  private static final Duration IDLING = Duration.ofSeconds(10);

  /** Prints the time to the first write, the memory after it, and the CPU of idle members. */
  void starts() throws Exception {
    measureStart(
        ServerKind.LAUNCHER,
        1,
        new ProgramRow(),
        new ProgramRow()); // writes the class-data archive
    header();
    for (int members : List.of(1, 3)) {
      ProgramRow millis = new ProgramRow();
      ProgramRow memory = new ProgramRow();
      for (int i = 0; i < rounds; i++) {
        for (ServerKind kind : ServerKind.values()) {
          measureStart(kind, members, millis, memory);
        }
      }
      millis.print("first write, members: " + members, "%.0f ms");
      memory.print("resident after it, members: " + members, "%.0f MiB");
    }
    ProgramRow idle = new ProgramRow();
    for (ServerKind kind : ServerKind.values()) {
      idle.add(kind, idlePercent(kind));
    }
    idle.print("share of a core while idle, members: 3", "%.1f %%");
  }

  private static void measureStart(
      ServerKind kind, int members, ProgramRow millis, ProgramRow memory) throws Exception {
    long began = System.nanoTime();
    try (ServerProcesses servers = ServerProcesses.start(kind, members, Durability.MEMORY);
        StubCallers callers = new StubCallers(servers.endpoints())) {
      callers.put();
      millis.add(kind, (System.nanoTime() - began) / 1e6);
      memory.add(kind, servers.residentMebibytes());
    }
  }

  private static double idlePercent(ServerKind kind) throws Exception {
    try (ServerProcesses servers = ServerProcesses.start(kind, 3, Durability.MEMORY)) {
      Thread.sleep(SETTLING.toMillis());
      long before = servers.cpuNanos();
      Thread.sleep(IDLING.toMillis());
      return 100.0 * (servers.cpuNanos() - before) / IDLING.toNanos();
    }
  }

  /** Prints the puts and gets a second of 64 callers, with a data directory. */
  void calls() throws Exception {
    header();
    for (int members : List.of(1, 3)) {
      calls(members, Durability.FSYNC, "with fsync");
      calls(members, Durability.NO_FSYNC, "without fsync");
    }
  }

  private void calls(int members, Durability durability, String words) throws Exception {
    ProgramRow puts = new ProgramRow();
    ProgramRow gets = new ProgramRow();
    for (ServerKind kind : ServerKind.values()) {
      try (ServerProcesses servers = ServerProcesses.start(kind, members, durability);
          StubCallers callers = new StubCallers(servers.endpoints())) {
        callers.fill(2 * StubCallers.KEYS); // warms up, and writes the keys that the gets read
        for (int i = 0; i < rounds; i++) {
          puts.add(kind, callers.perSecond(StubCall.PUT, round));
          gets.add(kind, callers.perSecond(StubCall.GET, round));
        }
      }
    }
    puts.print("puts in a second, " + words + ", members: " + members, "%.0f");
    gets.print("gets in a second, " + words + ", members: " + members, "%.0f");
  }

  private static void header() {
    line("| what | `java -jar` | launcher | etcd |");
    line("|---|--:|--:|--:|");
  }

  /** The measurements of one row, which shows their medians. */
  private static final class ProgramRow {
    private final Map<ServerKind, List<Double>> figures = new EnumMap<>(ServerKind.class);

    void add(ServerKind kind, double figure) {
      figures.computeIfAbsent(kind, any -> new ArrayList<>()).add(figure);
    }

    void print(String what, String format) {
      List<String> cells =
          figures.values().stream()
              .map(all -> String.format(Locale.ROOT, format, median(all)))
              .toList();
      line("| %s | %s |", what, String.join(" | ", cells));
    }
  }
}
