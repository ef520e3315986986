package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.timing.Timed.timeOf;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a client that has watches but makes no calls, while its connections fail without a sign.
 */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SharedCluster#bridged")
@Measured
class QuietClientTest {
  private static final KeyRange RANGE = KeyRange.prefix("quiet/");

  private final EtcdBackend backend;
  private final EtcdCluster cluster;
  private Etcd client;

  QuietClientTest(SharedCluster shared) {
    this.backend = shared.backend();
    this.cluster = shared.cluster();
  }

  @BeforeEach
  void connect() {

    client = connected();
  }

  private Etcd connected() {
    Etcd made = Etcd.builder().endpoints(cluster.endpoints()).build();
    await().until(() -> AllConnected.of(made.connection()));
    return made;
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void aWatchIsCreatedThoughEveryConnectionWasForgottenOnTheWay() {
    cluster.members().stream().map(EtcdMember::proxy).forEach(TcpProxy::forget);

    Duration measured = timeOf(() -> client.kv().watchIterator(RANGE));

    new Figure(
            backend + ", quiet client: a watch over forgotten connections",
            Duration.ofMillis(3_500))
        .check(measured);
  }
}
