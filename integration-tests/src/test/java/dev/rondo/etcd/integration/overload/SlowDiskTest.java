package dev.rondo.etcd.integration.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.SlowDisk;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that writes wait for a leader whose disk is slow. */
@FullRun.Scenarios
@Timeout(180)
class SlowDiskTest {
  static Stream<Arguments> disks() {
    List<Integer> delays = Lengths.areFull() ? List.of(450, 800) : List.of(800);
    return EtcdBackend.processes().stream()
        .flatMap(etcd -> delays.stream().map(delay -> Arguments.of(etcd, delay)));
  }

  @ParameterizedTest
  @MethodSource("disks")
  void noWriteHasAnUnknownOutcome(EtcdBackend backend, int syncMillis) throws IOException {
    EtcdClusterBuilder builder =
        backend.cluster().members(3).electionTimeout(Duration.ofSeconds(4));
    if (backend.version().isAtLeast(3, 5)) {
      builder.flag("--unsafe-no-fsync=false");
    }
    try (EtcdCluster cluster = builder.start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      EtcdMember leader = cluster.leader();
      long term = leader.status().getRaftTerm();
      await().until(() -> AllConnected.of(etcd.connection()));

      List<BackgroundLoad.LoadCall> puts;
      try (SlowDisk disk = new SlowDisk(leader, Duration.ofMillis(syncMillis));
          BackgroundLoad load = BackgroundLoad.start(etcd.kv(), "slow/", 0, 4)) {
        await().until(() -> disk.delayedSyncs() >= Lengths.of(16, 32));
        puts = load.stop();
      }

      System.out.printf("%s, syncs of %d ms: %d puts%n", backend, syncMillis, puts.size());
      assertThat(leader.status().getRaftTerm()).isEqualTo(term);
      assertThat(puts).isNotEmpty().allMatch(BackgroundLoad.LoadCall::hasSucceeded);
    }
  }
}
