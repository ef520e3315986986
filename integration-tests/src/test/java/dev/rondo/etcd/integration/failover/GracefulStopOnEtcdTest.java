package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests with real sockets how the client leaves a member that has sent GOAWAY. */
@FullRun.Scenarios
@Timeout(120)
class GracefulStopOnEtcdTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  /** Older versions cut their connections instead of sending GOAWAY. */
  private final EtcdBackend backend = EtcdBackend.ofVersion("3.7");

  @Test
  void aLeaseIsRenewedOnceMoreAfterTheShutdownHasBegun() {
    try (EtcdCluster cluster = backend.cluster().members(1).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KeptLease lease = etcd.leases().keep(TTL);
      await().until(() -> lease.status().remaining().compareTo(TTL.minusSeconds(2)) < 0);
      long start = System.nanoTime();

      cluster.member(0).stop();

      Duration remaining = lease.status().remaining();
      assertThat(remaining.plusNanos(System.nanoTime() - start)).isGreaterThan(TTL.minusSeconds(1));
    }
  }

  @Test
  @Measured
  void theClientClosesItsSocketWithoutKeepingTheMemberWaiting() {
    try (EtcdCluster cluster = backend.cluster().members(1).proxied().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      EtcdMember member = cluster.member(0);
      etcd.kv().put("key", "value");

      member.process().destroy();

      new Figure("from SIGTERM until the socket is closed", Duration.ofMillis(100))
          .check(() -> awaitNoConnection(member));
    }
  }

  @Test
  @Measured
  void theSocketOfARemovedEndpointIsClosedPromptlyToo() {
    try (EtcdCluster cluster = backend.cluster().members(1).proxied().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      EtcdMember member = cluster.member(0);
      etcd.kv().put("key", "value");

      etcd.connection().replaceEndpoints(List.of(member.directEndpoint()));

      new Figure("until the socket of a removed endpoint is closed", Duration.ofMillis(100))
          .check(() -> awaitNoConnection(member));
    }
  }

  private static void awaitNoConnection(EtcdMember member) {
    await().pollInterval(Duration.ofMillis(2)).until(() -> member.proxy().connections() == 0);
  }
}
