package dev.rondo.etcd.benchmarks.cache;

import static dev.rondo.etcd.benchmarks.MarkdownTable.figure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills a companion cluster, caches its keys, reads the cache and two kinds of maps in turn, and
 * prints a table. A brief run needs {@code --rounds=1 --round-millis=100 --keys=10000}.
 */
public final class CacheBenchmark {
  private static final String USAGE =
      """
      options:
        --rounds=9          how often each read is measured
        --round-millis=500  for how long
        --keys=100000       how many keys the cache has
      """;

  private static final KeyRange RANGE = KeyRange.prefix("services/");
  private static final int OPS = 100; // per transaction
  private static final double GOAL = 0.5;

  private final MarkdownTable table =
      new MarkdownTable(
          List.of("read"),
          List.of(
              "threads", "by the tree, in a second", "skip list / tree", "cache / tree", "goal"));
  private int rounds = 9;
  private Duration round = Duration.ofMillis(500);
  private int keys = 100_000;

  private CacheBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> round = option.millis())
        .on("--keys", option -> keys = option.number())
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> new CacheBenchmark(options).run());
  }

  private void run() throws Exception {
    try (CompanionCluster companion = CompanionCluster.builder().members(1).start();
        Etcd etcd = Etcd.builder().endpoints(companion.endpoints()).build()) {
      KvClient kv = etcd.kv().with(call -> call.timeout(Duration.ofMinutes(1)));
      fill(kv);
      long start = System.nanoTime();
      try (KeyCache cache = kv.cache(RANGE)) {
        System.out.printf(
            Locale.ROOT,
            "%,d keys were loaded in %d ms, by a JVM that was warm from writing them.%n%n",
            cache.snapshot().map().size(),
            Duration.ofNanos(System.nanoTime() - start).toMillis());
        compare(kv, cache);
        System.out.print(table);
      }
    }
  }

  private static String key(int number) {
    return "services/%08d/%04d".formatted(number, number % 7919);
  }

  private void fill(KvClient kv) {
    for (int i = 0; i < keys; i += OPS) {
      Op[] puts =
          IntStream.range(i, Math.min(i + OPS, keys))
              .mapToObj(k -> Op.put(key(k), "http://10.0.0.1:%08d/".formatted(k)))
              .toArray(Op[]::new);
      kv.txn(Txn.of(puts));
    }
  }

  private void compare(KvClient kv, KeyCache cache) throws Exception {
    // Look up new key objects, as an application does, not the ones in the cache.
    List<Bytes> asked =
        IntStream.range(0, keys).mapToObj(k -> Bytes.utf8(key(k))).collect(Collectors.toList());
    Collections.shuffle(asked, new Random(1));
    CacheReaders cacheReaders = new CacheReaders(asked.toArray(new Bytes[0]));
    Source tree = Source.of(new TreeMap<>(cache.snapshot().map()));
    Source skipList = Source.of(new ConcurrentSkipListMap<>(cache.snapshot().map()));
    Source cached = Source.of(cache);
    List<Source> sources = List.of(tree, skipList, cached);

    for (Read read : Read.values()) {
      for (int i = 0; i < 4; i++) {
        for (Source source : sources) {
          cacheReaders.perSecond(read, source, 1, round);
        }
      }
    }
    for (Read read : Read.values()) {
      for (int threads : new int[] {1, 2}) {
        row(read.toString(), threads, rates(cacheReaders, read, threads, sources));
      }
    }
    AtomicBoolean isOver = new AtomicBoolean();
    Thread writer = new Thread(() -> write(kv, isOver), "writer");
    writer.start();
    row(Read.GET + ", while others are written", 1, rates(cacheReaders, Read.GET, 1, sources));
    isOver.set(true);
    writer.join();
  }

  private void write(KvClient kv, AtomicBoolean isOver) {
    Random random = new Random(2);
    while (!isOver.get()) {
      kv.put(key(random.nextInt(keys)), "changed");
      LockSupport.parkNanos(
          500_000); // some hundred per second, which leave the reader its processor
    }
  }

  /** Returns the rates by source and round. Each round begins with another source. */
  private double[][] rates(CacheReaders cacheReaders, Read read, int threads, List<Source> sources)
      throws Exception {
    double[][] rates = new double[sources.size()][rounds];
    for (int i = 0; i < rounds; i++) {
      for (int j = 0; j < sources.size(); j++) {
        int next = (i + j) % sources.size();
        rates[next][i] = cacheReaders.perSecond(read, sources.get(next), threads, round);
      }
    }
    return rates;
  }

  private void row(String read, int threads, double[][] rates) {
    String ofTree = figure("%,.0f", Spread.of(rates[0]).median());
    table.row(
        List.of(read),
        List.of(threads, ofTree, ratio(rates[1], rates[0]), ratio(rates[2], rates[0]), GOAL));
  }

  private static String ratio(double[] rates, double[] ofTree) {
    double[] ratios = new double[rates.length];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = rates[i] / ofTree[i];
    }
    Spread spread = Spread.of(ratios);
    return spread.cell("%.2f", "");
  }
}
