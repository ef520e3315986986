package dev.rondo.etcd.integration.messages;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the reason that a contender gives if something happens while it waits for the holder. */
@Timeout(120)
class WaitingContenderTest {
  private final EtcdBackend backend = EtcdBackend.any();

  @Test
  void aFailedLockWaitReportsThatTheClientWasClosedOrTheClusterHasNoLeader() {
    try (EtcdCluster cluster = backend.cluster().members(2).start();
        Etcd open = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      var unused = open.coordination().lock("jobs").acquire(ofSeconds(30));
      CompletableFuture<?> ofOpen = contend(open, 2);
      CompletableFuture<?> ofClosed;

      try (Etcd closed = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        ofClosed = contend(closed, 3);
      }
      cluster.followers().get(0).kill();

      assertThatThrownBy(ofClosed::join).hasMessageContaining("the client was closed");
      assertThatThrownBy(ofOpen::join).hasMessageContaining("the cluster has no leader");
    }
  }

  private static CompletableFuture<?> contend(Etcd etcd, int place) {
    CompletableFuture<?> attempt = etcd.coordination().lock("jobs").acquireAsync(ofSeconds(60));
    await().until(() -> etcd.kv().get(KeyRange.prefix("jobs/")).count() == place);
    return attempt;
  }
}
