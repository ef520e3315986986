package dev.rondo.etcd.integration.watch;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what caches say about their age while their events wait for a slow line. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@FullRun.Scenarios
@Timeout(180)
class WatchBacklogTest {
  private static final int MEGABIT = 125_000;

  @Parameter EtcdBackend backend;

  /** A cache of one key, which compares its staleness with the age of what it lacks. */
  private static final class AgedCache {
    final String key;
    final KeyCache cache;
    final NavigableMap<Revision, Long> writtenAt = new ConcurrentSkipListMap<>();
    long oldest;
    long understated;

    AgedCache(KvClient kv, String key) {
      this.key = key;
      this.cache = kv.cache(KeyRange.key(key));
    }

    void write(KvClient writer, int bytes) {
      var written = writer.put(Bytes.utf8(key), Bytes.of(new byte[bytes]));
      writtenAt.put(written.header().revision(), System.nanoTime());
    }

    /** Returns whether the cache is up to date, and says so. A pause in here adds no error. */
    boolean measure() {
      long now = System.nanoTime();
      Duration staleness = cache.staleness();
      var missing = writtenAt.higherEntry(cache.revision());
      long age = missing == null ? 0 : now - missing.getValue();
      oldest = Math.max(oldest, age);
      understated = Math.max(understated, age - staleness.toNanos());
      return missing == null && staleness.toMillis() < 1_500;
    }
  }

  /** Many values overflow etcd's queue for the stream, and it then serves watches in any order. */
  @ParameterizedTest(name = "{0} values of {1} bytes at {2} Mbit/s")
  @CsvSource({"200, 100000, 8", "4000, 4000, 4"})
  void stalenessAccountsForEventsQueuedOnASlowNetwork(int values, int bytes, int megabits) {
    try (EtcdCluster cluster = backend.cluster().members(1).proxied().start();
        Etcd writer = Etcd.builder().endpoints(cluster.leader().directEndpoint()).build();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      AgedCache busy = new AgedCache(client.kv(), "busy");
      AgedCache quiet = new AgedCache(client.kv(), "quiet");
      cluster.leader().proxy().limit((long) megabits * MEGABIT);

      CompletableFuture<Void> writes =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < values; i++) {
                  busy.write(writer.kv(), bytes);
                  if (i == values * 3 / 4) {
                    quiet.write(writer.kv(), 1);
                  }
                }
              });
      await()
          .pollInterval(ofMillis(10))
          .atMost(ofMinutes(2))
          .until(() -> !List.of(writes.isDone(), busy.measure(), quiet.measure()).contains(false));

      assertThat(writes).isCompleted();
      for (AgedCache each : List.of(busy, quiet)) {
        System.out.printf(
            "[figure] %s, %d values, the %s cache: %d ms behind, understated by %d ms%n",
            backend, values, each.key, each.oldest / 1_000_000, each.understated / 1_000_000);
        assertThat(Duration.ofNanos(each.understated)).isLessThanOrEqualTo(ofMillis(1_500));
      }
    }
  }
}
