package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.QuietFault;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests locks while the leader's disk hangs. Before 3.4.31 and 3.5.13, such a leader goes on
 * confirming renewals that its successor never hears of.
 */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("backends")
class DeposedLeaderTest {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Parameter EtcdBackend backend;

  static List<EtcdBackend> backends() {
    return EtcdBackend.ofVersions("before 3.5", version -> !version.isAtLeast(3, 5));
  }

  @Test
  void aHolderThatReachesTheNewLeaderKeepsItsLock() throws Exception {
    try (EtcdCluster cluster = QuietFault.HUNG_DISK.startCluster(backend);
        Etcd holder = Etcd.builder().endpoints(cluster.leader().endpoint()).build();
        Etcd rival = followersOf(cluster)) {
      EtcdMember leader = cluster.leader();
      HeldLock held = holder.coordination().withTtl(TTL).lock("job").acquire(PATIENCE);
      holder.connection().replaceEndpoints(cluster.endpoints());
      await().until(() -> AllConnected.of(holder.connection()));

      try (var unused = depose(cluster, leader, holder, rival)) {
        assertThat(rival.coordination().lock("job").tryAcquire(TTL.multipliedBy(2))).isEmpty();
        assertThat(held.isHeld()).isTrue();
      }
    }
  }

  @Test
  void aHolderThatReachesOnlyTheOldLeaderGivesItsLockUpBeforeAnotherGetsIt() throws Exception {
    try (EtcdCluster cluster = QuietFault.HUNG_DISK.startCluster(backend);
        // so that it stays connected, as behind a proxy that answers the probes
        Etcd holder =
            Etcd.builder()
                .endpoints(cluster.leader().endpoint())
                .liveness(Duration.ofMillis(100), Duration.ofMinutes(1))
                .build();
        Etcd rival = followersOf(cluster)) {
      EtcdMember leader = cluster.leader();
      HeldLock held = holder.coordination().withTtl(TTL).lock("job").acquire(PATIENCE);

      try (var unused = depose(cluster, leader, holder, rival)) {
        rival.coordination().lock("job").acquire(PATIENCE);

        assertThat(held.isHeld()).isFalse();
      }
    }
  }

  private static Etcd followersOf(EtcdCluster cluster) {
    return Etcd.builder()
        .endpoints(cluster.followers().stream().map(EtcdMember::endpoint).toList())
        .build();
  }

  private static AutoCloseable depose(
      EtcdCluster cluster, EtcdMember leader, Etcd holder, Etcd writer) throws IOException {
    // A leader confirms no renewals if its store hangs too, so that has to be committed by now.
    Duration later = TTL.minusMillis(500);
    await().until(() -> holder.leases().keptLeases().get(0).remaining().compareTo(later) < 0);
    AutoCloseable fault = QuietFault.HUNG_DISK.begin(cluster, leader);
    var unused = writer.kv().async().put("needs", "a sync");
    cluster.awaitLeaderOtherThan(leader);
    return fault;
  }
}
