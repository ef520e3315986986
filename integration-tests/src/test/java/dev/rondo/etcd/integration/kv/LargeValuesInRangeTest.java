package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads 30,000 values of 400 bytes and 4,000 of 100 kB, and measures etcd's memory meanwhile. */
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@FullRun.Heavy
class LargeValuesInRangeTest {
  private static final int KEYS = 34_000;
  private static final long MAX_GROWTH_BYTES = 400_000_000;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Bytes SMALL = Bytes.of(new byte[400]);
  private static final Bytes LARGE = Bytes.of(new byte[100_000]);
  private static final KeyRange RANGE = KeyRange.prefix("/registry/");

  @RegisterExtension final CapturedLog log = new CapturedLog();

  record Store(IntFunction<String> key, IntPredicate isLarge) {}

  static Stream<Arguments> stores() {
    IntFunction<String> numbered = "/registry/%05d"::formatted;
    List<Named<Store>> stores =
        List.of(
            Named.of(
                "large values under a prefix of their own",
                new Store(
                    i -> (i < 30_000 ? "/registry/events/" : "/registry/secrets/") + i,
                    i -> i >= 30_000)),
            Named.of(
                "runs of large values between small ones",
                new Store(numbered, i -> i % 4_250 >= 3_750)),
            Named.of( // each of the concurrent requests begins at a multiple of 1,000
                "runs that concurrent requests reach at the same time",
                new Store(numbered, i -> i >= 10_000 && i < 20_000 && i % 1_000 < 400)));
    return EtcdBackend.processes().stream()
        .filter(EtcdBackend::isReal)
        .flatMap(backend -> stores.stream().map(store -> Arguments.of(backend, store)));
  }

  @ParameterizedTest
  @MethodSource("stores")
  void eachWayOfReadingNeedsLittleMemoryInEtcd(EtcdBackend backend, Store store) {
    Handler grpcLog = new StreamHandler(System.err, new SimpleFormatter());
    Logger grpc = Logger.getLogger("io.grpc");
    grpc.setLevel(Level.INFO); // as in an application; the tests' default is WARNING
    grpc.addHandler(grpcLog);
    try (EtcdCluster cluster = backend.cluster().flag("--snapshot-count=100").start()) {
      // A restarted member is no baseline, because a read reuses the memory left from its start.
      long limit = anonymousBytes(cluster.member(0)) + MAX_GROWTH_BYTES;
      fill(cluster, store);

      checkMemory(
          cluster,
          limit,
          "scan",
          etcd -> assertThat(etcd.kv().scan(RANGE).stream().count()).isEqualTo(KEYS));
      checkMemory(
          cluster,
          limit,
          "keys-only scan",
          etcd ->
              assertThat(etcd.kv().scan(RANGE, s -> s.keysOnly()).stream().count())
                  .isEqualTo(KEYS));
      checkMemory(cluster, limit, "cache", etcd -> assertThat(cache(etcd.kv())).isEqualTo(KEYS));
      checkMemory(cluster, limit, "resync", etcd -> assertThat(resync(etcd.kv())).isEqualTo(KEYS));
      grpcLog.flush();
      assertThat(log.text()).doesNotContain("io.grpc", "WARN");

      // The lock warns that its name is a prefix of other keys.
      checkMemory(
          cluster,
          limit,
          "lock",
          etcd -> etcd.coordination().lock("/registry").tryAcquire().orElseThrow().close());
    } finally {
      grpc.removeHandler(grpcLog);
      grpc.setLevel(null);
    }
  }

  private static Etcd connect(EtcdCluster cluster) {
    return Etcd.builder()
        .endpoints(cluster.endpoints())
        .calls(call -> call.timeout(PATIENCE))
        .build();
  }

  private static void fill(EtcdCluster cluster, Store store) {
    try (Etcd etcd = connect(cluster)) {
      KvClient kv = etcd.kv();
      kv.putAll(
          IntStream.range(0, KEYS)
              .mapToObj(
                  i ->
                      Map.entry(
                          Bytes.utf8(store.key().apply(i)),
                          store.isLarge().test(i) ? LARGE : SMALL))
              .toList());
      // Small writes and a Raft snapshot keep a restarted member from loading the large entries.
      IntStream.range(0, 300).forEach(i -> kv.put("other", ""));
      kv.compact(kv.put("other", "").header().revision());
    }
  }

  private static long cache(KvClient kv) {
    try (KeyCache cache = kv.cache(RANGE, options -> options.maxBytes(1L << 30))) {
      return cache.awaitRevision(kv.put("other", "").header().revision()).map().size();
    }
  }

  private static long resync(KvClient kv) {
    AtomicLong keys = new AtomicLong();
    try (Watch watch =
        kv.watch(
            RANGE,
            options -> options.startRevision(Revision.of(2)).resyncWhenCompacted(),
            batch -> keys.addAndGet(((WatchEvent.Resynced) batch.events().get(0)).kvs().size()))) {
      await().atMost(PATIENCE).until(() -> keys.get() > 0 && watch.state() == WatchState.ACTIVE);
    }
    return keys.get();
  }

  private static void checkMemory(
      EtcdCluster cluster, long limit, String name, Consumer<Etcd> read) {
    EtcdMember member = cluster.member(0);
    member.kill(); // etcd is slow to return the memory of earlier work
    member.restart();
    member.awaitReady(PATIENCE);
    try (Etcd etcd = connect(cluster)) {
      AtomicLong peak = new AtomicLong();
      CompletableFuture<Void> done = CompletableFuture.runAsync(() -> read.accept(etcd));
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(5))
          .until(
              () -> peak.accumulateAndGet(anonymousBytes(member), Math::max) > 0 && done.isDone());
      done.join();

      System.out.printf("%s: etcd had %d MB%n", name, peak.get() / 1_000_000);
      assertThat(peak.get()).as(name).isLessThan(limit);
    }
  }

  /** Leaves out the pages of etcd's database file, which the kernel can drop at any time. */
  private static long anonymousBytes(EtcdMember member) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/" + member.process().pid(), "status"))) {
      String line = lines.filter(each -> each.startsWith("RssAnon:")).findAny().orElseThrow();
      return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
