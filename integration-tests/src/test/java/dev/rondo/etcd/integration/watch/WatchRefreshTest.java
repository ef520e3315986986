package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the progress requests of the client. It sends them about once a minute, which is too slow
 * for every run. Unit tests of the watcher cover the same with fake time.
 */
@Timeout(300)
@FullRun.BeforeRelease
class WatchRefreshTest {
  private static final Duration A_MINUTE_AND_MORE = Duration.ofSeconds(90);

  /** Returns the back ends whose progress notifications do not overtake events. */
  static List<EtcdBackend> backends() {
    EtcdVersion first = new EtcdVersion(3, 5, 8);
    return EtcdBackend.ofVersions("3.5.8 or newer", version -> version.compareTo(first) >= 0);
  }

  @ParameterizedTest
  @MethodSource("backends")
  void automaticProgressRequestsAdvanceOneOrManyIdleWatches(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd one = Etcd.builder().endpoints(cluster.endpoints()).build();
        Etcd many = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      var watches = new ArrayList<Watch>();
      watches.add(one.kv().watch(KeyRange.key("a"), options -> {}, batch -> {}));
      for (int i = 0; i < 20; i++) {
        watches.add(many.kv().watch(KeyRange.key("a"), options -> {}, batch -> {}));
      }
      Revision last = one.kv().put("b", "value").header().revision();

      await()
          .atMost(A_MINUTE_AND_MORE)
          .until(() -> watches.stream().allMatch(watch -> watch.revision().equals(last)));

      one.kv().compact(last);
      assertThat(watches).allMatch(watch -> watch.end().isEmpty());
    }
  }
}
