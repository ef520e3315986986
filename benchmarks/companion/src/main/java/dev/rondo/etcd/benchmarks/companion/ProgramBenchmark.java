package dev.rondo.etcd.benchmarks.companion;

import static dev.rondo.etcd.benchmarks.companion.CompanionBenchmark.median;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.companion.ServerProcesses.Durability;
import dev.rondo.etcd.benchmarks.companion.ServerProcesses.ServerKind;
import dev.rondo.etcd.benchmarks.companion.StubCallers.StubCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Measures the companion as a program, beside etcd. */
record ProgramBenchmark(int rounds, Duration round) {
  private static final Duration IDLING = Duration.ofSeconds(30);

  /** Returns the time to the first write, the memory after it, and the CPU of idle members. */
  MarkdownTable starts() throws Exception {
    measureStart(
        ServerKind.LAUNCHER,
        1,
        new ProgramRow(),
        new ProgramRow()); // writes the class-data archive
    MarkdownTable table = newTable();
    for (int members : List.of(1, 3)) {
      ProgramRow millis = new ProgramRow();
      ProgramRow memory = new ProgramRow();
      for (int i = 0; i < rounds; i++) {
        for (ServerKind kind : ServerKind.values()) {
          measureStart(kind, members, millis, memory);
        }
      }
      millis.addTo(table, "first write, members: " + members, "%.0f ms");
      memory.addTo(table, "resident after it, members: " + members, "%.0f MiB");
    }
    idle(table);
    return table;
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

  /**
   * Adds the CPU of three idle members for two spans of time: the JIT compiler works in the first.
   */
  private static void idle(MarkdownTable table) throws Exception {
    try (Closer closer = Closer.create()) {
      Map<ServerKind, ServerProcesses> all = startAll(3, Durability.MEMORY, closer);
      Thread.sleep(IDLING.toMillis());
      for (int span = 1; span <= 2; span++) {
        Map<ServerKind, Long> before =
            Map.copyOf(Maps.transformValues(all, ServerProcesses::cpuNanos));
        Thread.sleep(IDLING.toMillis());
        ProgramRow idle = new ProgramRow();
        all.forEach(
            (kind, servers) ->
                idle.add(
                    kind,
                    100.0
                        * (servers.cpuNanos() - before.getOrDefault(kind, 0L))
                        / IDLING.toNanos()));
        idle.addTo(
            table,
            "share of a core, 3 members idle for " + span * IDLING.toSeconds() + " s",
            "%.1f %%");
      }
    }
  }

  private static Map<ServerKind, ServerProcesses> startAll(
      int members, Durability durability, Closer closer) throws Exception {
    Map<ServerKind, ServerProcesses> all = new EnumMap<>(ServerKind.class);
    for (ServerKind kind : ServerKind.values()) {
      ServerProcesses servers = ServerProcesses.start(kind, members, durability);
      closer.register(servers::close);
      all.put(kind, servers);
    }
    return all;
  }

  /**
   * Returns the puts and gets a second of 64 callers, with a data directory. The clusters take
   * turns.
   */
  MarkdownTable calls() throws Exception {
    MarkdownTable table = newTable();
    for (int members : List.of(1, 3)) {
      calls(table, members, Durability.FSYNC, "with fsync");
      calls(table, members, Durability.NO_FSYNC, "without fsync");
    }
    return table;
  }

  private void calls(MarkdownTable table, int members, Durability durability, String words)
      throws Exception {
    ProgramRow puts = new ProgramRow();
    ProgramRow gets = new ProgramRow();
    try (Closer closer = Closer.create()) {
      Map<ServerKind, StubCallers> all = new EnumMap<>(ServerKind.class);
      for (var servers : startAll(members, durability, closer).entrySet()) {
        StubCallers callers = new StubCallers(servers.getValue().endpoints());
        closer.register(callers::close);
        callers.fill(2 * StubCallers.KEYS); // warms up, and writes the keys that the gets read
        all.put(servers.getKey(), callers);
      }
      for (int i = 0; i < rounds; i++) {
        for (var callers : all.entrySet()) {
          puts.add(callers.getKey(), callers.getValue().perSecond(StubCall.PUT, round));
          gets.add(callers.getKey(), callers.getValue().perSecond(StubCall.GET, round));
        }
      }
    }
    puts.addTo(table, "puts in a second, " + words + ", members: " + members, "%.0f");
    gets.addTo(table, "gets in a second, " + words + ", members: " + members, "%.0f");
  }

  private static MarkdownTable newTable() {
    return new MarkdownTable(List.of("what"), List.of("`java -jar`", "launcher", "etcd"));
  }

  /** The measurements of one row, which shows their medians. */
  private static final class ProgramRow {
    private final Map<ServerKind, List<Double>> figures = new EnumMap<>(ServerKind.class);

    void add(ServerKind kind, double figure) {
      figures.computeIfAbsent(kind, any -> new ArrayList<>()).add(figure);
    }

    void addTo(MarkdownTable table, String what, String format) {
      table.row(List.of(what), figures.values().stream().map(all -> median(format, all)).toList());
    }
  }
}
