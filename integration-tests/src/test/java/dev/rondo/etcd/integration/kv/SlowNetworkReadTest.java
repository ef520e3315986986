package dev.rondo.etcd.integration.kv;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads ranges that take several times the call timeout to arrive. */
@Timeout(180)
@FullRun.Heavy
class SlowNetworkReadTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @AutoClose private final EtcdCluster cluster = EtcdBackend.any().cluster().proxied().start();
  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final KvClient kv = etcd.kv().with(call -> call.timeout(TIMEOUT));

  private void put(int keys, IntFunction<String> value) {
    etcd.kv()
        .putAll(IntStream.range(0, keys).boxed().collect(toMap("%05d"::formatted, value::apply)));
  }

  @Test
  void aCacheAndAListingSucceedIfEachPageArrivesWithinTheTimeout() {
    put(60_000, i -> "");
    cluster.member(0).delayClients(Duration.ofMillis(200));

    try (KeyCache cache = kv.cache(KeyRange.all())) {
      assertThat(cache.snapshot().map()).hasSize(60_000);
    }
    assertThat(kv.children("")).hasSize(60_000);
  }

  @Test
  void aScanGivesUpAnOversizedPageBeforeItTimesOut() {
    String large = "x".repeat(600_000);
    put(100, i -> large);
    cluster.member(0).proxy().limit(5_000_000);

    assertThat(etcd.kv().scan(KeyRange.all()).stream().count()).isEqualTo(100);
  }

  /** The values need 5 s to arrive. Downloading 16 MiB of each rejected page would add 8 s. */
  @Test
  void aCacheOfLargeValuesDoesNotDownloadThePagesThatItRejects() {
    String large = "x".repeat(1_000_000);
    put(30, i -> large);
    cluster.member(0).proxy().limit(6_000_000);

    try (KeyCache cache = etcd.kv().cache(KeyRange.all())) {
      assertThat(cache.snapshot().map()).hasSize(30);
    }
  }
}
