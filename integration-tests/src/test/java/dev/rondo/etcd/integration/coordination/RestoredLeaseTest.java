package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores a backup that has the leases of a running client, but other keys. Its revision is moved
 * on before the client connects again, so that nothing else reveals the restore.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class RestoredLeaseTest {

  @Parameter EtcdBackend backend;
  @TempDir Path folder;
  private EtcdCluster cluster;
  private Etcd etcd;

  @BeforeEach
  void start() {
    cluster = backend.cluster().proxied().start();
    etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  @AfterEach
  void stop() {
    etcd.close();
    cluster.close();
  }

  private Path backup() {
    return cluster.backUp(folder.resolve("backup.db"));
  }

  private void restore(Path backup) {
    cluster.member(0).proxy().refuse();
    cluster.restore(backup);
    for (int i = 0; i < 5; i++) {
      cluster.etcdctl("put", "other", "later");
    }
    cluster.member(0).proxy().heal();
  }

  @Test
  void boundKeysComeBackWithTheirLastValues() {
    SelfHealingLease lease = etcd.leases().selfHealing(PATIENCE);
    lease.bind("workers/changed", "old");
    Path backup = backup();
    lease.bind("workers/changed", "new");
    lease.bind("workers/later", "added");
    List<String> changes = new CopyOnWriteArrayList<>();
    lease.onKeyStateChange(key -> changes.add(key.key().utf8() + " " + key.state()));

    restore(backup);

    await()
        .untilAsserted(
            () ->
                assertThat(etcd.kv().get(KeyRange.prefix("workers/")).kvs())
                    .extracting(kv -> kv.value().utf8())
                    .containsExactly("new", "added"));
    await()
        .untilAsserted(
            () ->
                assertThat(changes)
                    .containsSubsequence("workers/later PENDING", "workers/later BOUND"));
    assertThat(lease.restorations()).as("the backup has the lease").isZero();
  }

  @Test
  void aLockThatIsNotInTheBackupIsLost() {
    CoordinationClient coordination = etcd.coordination().withTtl(PATIENCE);
    HeldLock before = coordination.lock("before").acquire(PATIENCE);
    Path backup = backup();
    HeldLock after = coordination.lock("after").acquire(PATIENCE);

    restore(backup);

    await().until(() -> !after.isHeld());
    assertThat(before.isHeld()).isTrue();
  }

  @Test
  void aLockThatWasReleasedAfterTheBackupBecomesFreeAgain() {
    Session session = etcd.coordination().session(ofSeconds(8));
    CoordinationClient coordination = etcd.coordination().with(session).namespace("tenant/");
    String similar = "jobs/" + Long.toHexString(session.lease().value()) + "-1";
    etcd.kv().put(similar, "of the application", put -> put.lease(session.lease()));
    HeldLock released = coordination.lock("released").acquire(PATIENCE);
    HeldLock kept = coordination.lock("kept").acquire(PATIENCE);
    Path backup = backup();
    released.close();

    restore(backup);

    coordination.lock("released").acquire(PATIENCE).close();
    kept.kv().put("guarded", "still held");
    assertThat(etcd.kv().get(similar)).isPresent();
  }
}
