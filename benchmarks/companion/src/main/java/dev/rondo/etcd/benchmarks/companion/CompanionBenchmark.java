package dev.rondo.etcd.benchmarks.companion;

import static dev.rondo.etcd.benchmarks.MarkdownTable.figure;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Doubles;
import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Measures the companion and etcd in turn, and prints three tables: of the program's starts, of its
 * calls, and of the library. A brief run needs {@code --rounds=1 --round-millis=200 --keys=10000}.
 */
public final class CompanionBenchmark {
  private static final String USAGE =
      """
      options:
        --rounds=7           how often each row is measured
        --round-millis=2000  for how long calls are made
        --keys=1000000       with how many keys the heap is measured
        --tables=NAME,NAME   starts, calls, library; all by default
      """;

  private enum CompanionTable {
    STARTS,
    CALLS,
    LIBRARY
  }

  private final MarkdownTable library =
      new MarkdownTable(List.of("what"), List.of("companion", "etcd", "companion / etcd", "goal"));
  private int rounds = 7;
  private Duration round = Duration.ofSeconds(2);
  private int keys = 1_000_000;
  private Set<CompanionTable> tables = EnumSet.allOf(CompanionTable.class);

  private CompanionBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> round = option.millis())
        .on("--keys", option -> keys = option.number())
        .on("--tables", option -> tables = option.some(CompanionTable.class))
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> new CompanionBenchmark(options).run());
  }

  private void run() throws Exception {
    for (CompanionTable table : tables) {
      System.out.println(
          switch (table) {
            case STARTS -> new ProgramBenchmark(rounds, round).starts();
            case CALLS -> new ProgramBenchmark(rounds, round).calls();
            case LIBRARY -> library();
          });
    }
  }

  private MarkdownTable library() throws Exception {
    coldStart(1, "2000 ms");
    coldStart(3, "4000 ms");
    warmStart(3, "1000 ms");
    throughput(1, StubCallers.StubCall.PUT, "0.5");
    throughput(3, StubCallers.StubCall.PUT, "0.4");
    throughput(3, StubCallers.StubCall.GET, "0.5");
    throughput(3, StubCallers.StubCall.LOCAL_GET, "0.8");
    long heap = child(Heap.class, "-Xmx1200m", Integer.toString(keys));
    library.row(
        List.of(figure("heap of one member with %,d keys of 256 B", keys)),
        List.of(heap + " MiB", "", "", "1024 MiB"));
    return library;
  }

  private void coldStart(int members, String goal) throws Exception {
    List<Double> companion = new ArrayList<>();
    List<Double> etcd = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      companion.add((double) child(FirstWrite.class, "-Xmx512m", Integer.toString(members)));
      etcd.add(firstWrite(() -> StartedCluster.etcd(members)));
    }
    row("first write from a cold JVM, members: " + members, "%.0f ms", companion, etcd, goal);
  }

  private void warmStart(int members, String goal) throws Exception {
    List<Double> companion = new ArrayList<>();
    List<Double> etcd = new ArrayList<>();
    var unused = firstWrite(() -> StartedCluster.companion(members));
    for (int i = 0; i < rounds; i++) {
      companion.add(firstWrite(() -> StartedCluster.companion(members)));
      etcd.add(firstWrite(() -> StartedCluster.etcd(members)));
    }
    row("first write, warm, members: " + members, "%.0f ms", companion, etcd, goal);
  }

  private interface Start {
    StartedCluster start();
  }

  private static double firstWrite(Start start) throws Exception {
    long began = System.nanoTime();
    try (StartedCluster contender = start.start();
        StubCallers stubCallers = new StubCallers(contender.endpoints())) {
      stubCallers.put();
      return (System.nanoTime() - began) / 1e6;
    }
  }

  private void row(
      String what, String format, List<Double> companion, List<Double> etcd, String goal) {
    String ratio = median("%.2f", ratios(companion, etcd));
    library.row(
        List.of(what), List.of(median(format, companion), median(format, etcd), ratio, goal));
  }

  /** Measures both clusters in turn. Both run all the time, and one is always idle. */
  private void throughput(int members, StubCallers.StubCall stubCall, String goal)
      throws Exception {
    List<Double> companion = new ArrayList<>();
    List<Double> etcd = new ArrayList<>();
    try (StartedCluster ours = StartedCluster.companion(members);
        StartedCluster theirs = StartedCluster.etcd(members);
        StubCallers onOurs = new StubCallers(ours.endpoints());
        StubCallers onTheirs = new StubCallers(theirs.endpoints())) {
      for (StubCallers stubCallers : List.of(onOurs, onTheirs, onOurs, onTheirs)) {
        stubCallers.fill(StubCallers.KEYS); // writes the keys that the gets read
        var unused = stubCallers.perSecond(stubCall, round);
      }
      for (int i = 0; i < rounds; i++) {
        companion.add(onOurs.perSecond(stubCall, round));
        etcd.add(onTheirs.perSecond(stubCall, round));
      }
    }
    row(stubCall + "s in a second, 64 callers, members: " + members, "%.0f", companion, etcd, goal);
  }

  /** Runs a program in its own JVM, and returns the number that it prints. */
  private static long child(Class<?> program, String heap, String argument) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName(),
                argument)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var answer = process.inputReader(UTF_8)) {
      String line = answer.readLine();
      if (line == null) {
        throw new IOException(program.getSimpleName() + " has failed; its last words are above");
      }
      // wait for its end, so that it does not disturb the next one
      var unused = answer.lines().count();
      return Long.parseLong(line);
    }
  }

  private static List<Double> ratios(List<Double> ours, List<Double> theirs) {
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < ours.size(); i++) {
      ratios.add(ours.get(i) / theirs.get(i));
    }
    return ratios;
  }

  static String median(String format, List<Double> numbers) {
    return figure(format, Spread.of(Doubles.toArray(numbers)).median());
  }
}
