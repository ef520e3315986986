package dev.rondo.etcd.benchmarks.companion;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.companion.StubCallers.StubCall;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.testing.browser.Chromium;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Measures what the console costs, with the cluster, its callers and a browser on one machine. */
public final class ConsoleBenchmark {
  private static final String USAGE =
      """
      options:
        --tables=NAME,NAME   cost, idle, memory; cost by default
        --rounds=61          how often each is measured. A round of memory takes 30 s
      """;

  private static final Duration WINDOW = Duration.ofSeconds(30);
  private static final Duration LEAD_IN = Duration.ofMillis(300);
  private static final Duration TURN = Duration.ofSeconds(1);
  private static final Duration SHORT_TURN = Duration.ofMillis(100);

  /** Gives a page that has just reconnected as much to draw as one that was open all the time. */
  private static final String FILL_WINDOW =
      """
      known.frames.unshift(...full.map(frame =>
        ({...frame, time: frame.time - full.at(-1).time + known.frames[0].time})))
      """;

  private enum ConsoleTable {
    COST,
    IDLE,
    MEMORY
  }

  private Set<ConsoleTable> tables = Set.of(ConsoleTable.COST);
  private int rounds = 61;

  private ConsoleBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--tables", option -> tables = option.some(ConsoleTable.class))
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> new ConsoleBenchmark(options).run());
  }

  private void run() throws Exception {
    for (ConsoleTable table : tables) {
      measure(table);
    }
  }

  private void measure(ConsoleTable table) throws Exception {
    try (var browser = Chromium.start();
        var cluster = builder().console(0, "benchmark").start();
        var callers = new StubCallers(cluster.endpoints())) {
      browser.screen(1100, 900, "light");
      browser.open(cluster.consoleUrl().orElseThrow());
      switch (table) {
        case COST -> cost(browser, callers);
        case IDLE -> idle(browser, callers);
        case MEMORY -> memory(browser, callers);
      }
    }
  }

  private static CompanionClusterBuilder builder() {
    return CompanionCluster.builder().members(3).autoCompactOlderThan(Duration.ofSeconds(1));
  }

  private void cost(Chromium browser, StubCallers callers) throws Exception {
    try (var plain = builder().start();
        var plainCallers = new StubCallers(plain.endpoints())) {
      plainCallers.fill(StubCallers.KEYS);
      callers.perSecond(StubCall.PUT, WINDOW);
      browser.evaluate("const full = known.frames; stop()");
      double[][] rates = new double[3][rounds];
      for (int round = 0; round < rounds; round++) {
        for (int turn = 0; turn < 3; turn++) {
          int kind = (round + turn) % 3;
          rates[kind][round] =
              switch (kind) {
                case 0 -> turn(plainCallers);
                case 1 -> turn(callers);
                default -> withPage(browser, callers);
              };
        }
      }
      System.out.printf(
          "no console: %.0f puts/s%n", Arrays.stream(rates[0]).average().orElseThrow());
      printRatio("nobody looks / no console", rates[1], rates[0]);
      printRatio("page open / no console", rates[2], rates[0]);
      printRatio("page open / nobody looks", rates[2], rates[1]);
    }
  }

  /** The lead-in lets the previous turn's work end, and the page reach its pace under load. */
  private static double turn(StubCallers callers) throws Exception {
    callers.perSecond(StubCall.PUT, LEAD_IN);
    return callers.perSecond(StubCall.PUT, TURN);
  }

  private static double withPage(Chromium browser, StubCallers callers) throws Exception {
    browser.evaluate("known.frames = []; follow()");
    browser.await("known.frames.length > 0");
    browser.evaluate(FILL_WINDOW);
    double rate = turn(callers);
    browser.evaluate("stop()"); // ends the stream of events
    return rate;
  }

  /** Compares a console whose viewer has left with none. Without frames, turns can be short. */
  private void idle(Chromium browser, StubCallers callers) throws Exception {
    browser.await("known.frames.length > 0");
    browser.evaluate("stop()");
    browser.await("document.body.innerText.includes('and reload')"); // it does not reconnect
    try (var plain = builder().start();
        var plainCallers = new StubCallers(plain.endpoints())) {
      double[][] rates = new double[2][rounds];
      for (int round = 0; round < rounds; round++) {
        rates[0][round] = plainCallers.perSecond(StubCall.PUT, SHORT_TURN);
        rates[1][round] = callers.perSecond(StubCall.PUT, SHORT_TURN);
      }
      printRatio("nobody looks / no console", rates[1], rates[0]);
    }
  }

  private void printRatio(String name, double[] rates, double[] base) {
    double[] ratios =
        IntStream.range(0, rounds).mapToDouble(i -> rates[i] / base[i]).sorted().toArray();
    System.out.printf(
        "%s: median %.3f, quartiles %.3f to %.3f%n",
        name, Spread.of(ratios).median(), ratios[rounds / 4], ratios[3 * rounds / 4]);
  }

  private void memory(Chromium browser, StubCallers callers) throws Exception {
    for (int round = 0; round < rounds; round++) {
      double rate = callers.perSecond(StubCall.LOCAL_GET, WINDOW);
      System.out.printf(
          "%.0f calls/s: heap of the JVM %.1f MB, of the page %.1f MB%n",
          rate, Heap.used() / 1e6, browser.heapBytes() / 1e6);
    }
  }
}
