package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cuts connections at random while writers are active. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(300)
class AtMostOnceTest {
  @Parameter EtcdBackend backend;

  static long[] seeds() {
    return Lengths.seeds();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noWriteIsAppliedTwiceAndNoneThatWasAcknowledgedIsLost(long seed) {
    Random random = new Random(seed);
    int cuts = Lengths.of(100, 400);
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Connection connection = Connection.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = KvClient.over(connection);
      connection.awaitReady(PATIENCE);
      BackgroundLoad load = BackgroundLoad.start(kv, "cut/", 0, 8);

      for (int i = 0; i < cuts; i++) {
        long calls = load.successes();
        await()
            .pollInterval(Duration.ofMillis(5))
            .until(() -> load.successes() > calls + random.nextInt(40));
        cluster.member(random.nextInt(3)).proxy().cut();
      }
      List<BackgroundLoad.LoadCall> loadCalls = load.stop();

      List<BackgroundLoad.LoadCall> unknown = BackgroundLoad.unknownWrites(loadCalls);
      load.assertAppliedAtMostOnce(loadCalls);
      assertThat(unknown).as("cuts that hit a call in flight").isNotEmpty();
      System.out.printf(
          "[figure] %s, seed %d: %d writes, %d cuts, %d unknown%n",
          backend, seed, loadCalls.size(), cuts, unknown.size());
    }
  }
}
