package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.front.SizedLoad.SizeFigures;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Measures the faults of {@link OneAddressBenchmark} with values of several sizes. The clients of
 * all sizes meet a fault at once, so that they wait for the same election.
 */
public final class ValueSizesBenchmark {
  private static final String USAGE =
      """
      options:
        --sizes=100,2000,20000,500000  the bytes of a value. The others are compared with the first
        --faults=NAME,NAME             those of one-address; by default all but second-fault. Isolation needs root
        --rounds=7                     how often each fault is measured
        --fault-seconds=8              for how long a member is faulty
        --writes-per-second=50         the rate for each size,
        --bytes-per-second=2000000     unless it would exceed this
      """;
  private static final List<ToDoubleFunction<SizeFigures>> WAITS =
      List.of(SizeFigures::read, SizeFigures::write, SizeFigures::event);

  /** The figures of one size, and those of the first size in the same round. */
  private record SizeRound(SizeFigures own, SizeFigures first) {}

  private final Map<FrontFault, Map<Integer, List<SizeRound>>> results =
      new EnumMap<>(FrontFault.class);
  private List<Integer> sizes = List.of(100, 2_000, 20_000, 500_000);
  private Set<FrontFault> faults = EnumSet.complementOf(EnumSet.of(FrontFault.SECOND_FAULT));
  private int rounds = 7;
  private Duration length = Duration.ofSeconds(8);
  private int writesPerSecond = 50;
  private int bytesPerSecond = 2_000_000;

  ValueSizesBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--sizes", option -> sizes = option.numbers())
        .on("--faults", option -> faults = option.some(FrontFault.class))
        .on("--rounds", option -> rounds = option.number())
        .on("--fault-seconds", option -> length = option.seconds())
        .on("--writes-per-second", option -> writesPerSecond = option.number())
        .on("--bytes-per-second", option -> bytesPerSecond = option.number())
        .parse(options);
  }

  /**
   * Runs the benchmark. The first argument is the directory of the benchmarks, the others are
   * options.
   */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        USAGE,
        (folder, options) -> new ValueSizesBenchmark(options).run(System.out::print));
  }

  /** Passes the tables to {@code output}. If a round fails, they show the rounds before it. */
  void run(Consumer<String> output) throws IOException, InterruptedException {
    output.accept(
        "%s; faults of %d s; rounds: %d.%n"
            .formatted(EtcdBackend.any(), length.toSeconds(), rounds));
    var unused = measure(FrontFault.LEADER_FROZEN, length.dividedBy(2)); // warms the JVM up
    try {
      for (int round = 1; round <= rounds; round++) {
        for (FrontFault fault : faults) {
          System.err.println("round " + round + ", " + fault);
          add(fault, measure(fault, length));
        }
      }
    } finally {
      output.accept(tables());
    }
  }

  private List<SizeFigures> measure(FrontFault fault, Duration time)
      throws IOException, InterruptedException {
    EtcdClusterBuilder builder = EtcdBackend.any().cluster().members(3);
    if (fault.needsPartitions()) {
      builder.partitionable();
    }
    List<SizedLoad> loads = new ArrayList<>();
    FrontedCluster fronted = FrontedCluster.start(builder, Optional.empty(), Set.of());
    try {
      sizes.forEach(
          size -> loads.add(new SizedLoad(fronted.cluster().endpoints(), size, rate(size))));
      Thread.sleep(time.toMillis() * 3 / 8);
      loads.forEach(SizedLoad::startMeasuring);
      fault.inflict(fronted, time, faulty -> Thread.sleep(faulty.toMillis()));
      Thread.sleep(time.toMillis() / 4);
      return loads.stream().map(SizedLoad::finish).toList();
    } finally {
      loads.forEach(SizedLoad::close);
      fronted.close();
    }
  }

  private int rate(int size) {
    return Math.max(1, Math.min(writesPerSecond, bytesPerSecond / size));
  }

  private void add(FrontFault fault, List<SizeFigures> round) {
    var row = results.computeIfAbsent(fault, any -> new LinkedHashMap<>());
    for (int i = 0; i < sizes.size(); i++) {
      row.computeIfAbsent(sizes.get(i), any -> new ArrayList<>())
          .add(new SizeRound(round.get(i), round.get(0)));
    }
  }

  private String tables() {
    return table(
            "The longest read / write / event in seconds, as the median of the rounds",
            cell -> waits("%.2f", wait -> spread(cell, wait).median()))
        + table(
            "By how much they exceed those of the first size in the same round, as the median",
            cell -> waits("%+.2f", wait -> excess(cell, wait).median()))
        + table(
            "The greatest excess in any round",
            cell -> waits("%+.2f", wait -> excess(cell, wait).greatest()))
        + table(
            "Failed reads / writes in all rounds",
            cell ->
                sum(cell, SizeFigures::failedReads) + " / " + sum(cell, SizeFigures::failedWrites));
  }

  private static Spread spread(List<SizeRound> cell, ToDoubleFunction<SizeFigures> wait) {
    return Spread.of(cell.stream().map(SizeRound::own).mapToDouble(wait).toArray());
  }

  private static Spread excess(List<SizeRound> cell, ToDoubleFunction<SizeFigures> wait) {
    return Spread.of(
        cell.stream()
            .mapToDouble(
                round -> wait.applyAsDouble(round.own()) - wait.applyAsDouble(round.first()))
            .toArray());
  }

  private static int sum(List<SizeRound> cell, ToIntFunction<SizeFigures> count) {
    return cell.stream().map(SizeRound::own).mapToInt(count).sum();
  }

  private static String waits(
      String format, ToDoubleFunction<ToDoubleFunction<SizeFigures>> seconds) {
    return WAITS.stream()
        .map(wait -> String.format(Locale.ROOT, format, seconds.applyAsDouble(wait)))
        .collect(Collectors.joining(" / "));
  }

  private String table(String caption, Function<List<SizeRound>, String> cell) {
    StringBuilder table = new StringBuilder("\n" + caption + ":\n\n");
    table.append(
        FrontTable.line("fault", sizes.stream().map(size -> size + " B, " + rate(size) + "/s")));
    table.append("|---|").append("--:|".repeat(sizes.size())).append('\n');
    results.forEach(
        (fault, row) ->
            table.append(FrontTable.line(fault.toString(), row.values().stream().map(cell))));
    return table.toString();
  }
}
