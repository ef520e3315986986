package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.BackgroundLoad.LoadCall;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a client with a learner among its endpoints while there is no leader. Since etcd 3.6, a
 * learner refuses reads with a status that differs from the errors of a cluster without a leader.
 */
@Timeout(120)
@FullRun.Scenarios
class LeaderLossWithLearnerTest {
  private static final int WRITERS = 4;

  static List<EtcdBackend> backends() {
    return EtcdBackend.real();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("backends")
  void writesWaitForTheNextLeader(EtcdBackend backend) {
    try (EtcdCluster cluster =
            backend.cluster().members(3).electionTimeout(Duration.ofSeconds(3)).start();
        Etcd voters = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      String peerUrl = cluster.newPeerUrl();
      voters.cluster().addLearner(URI.create(peerUrl));
      cluster.join("learner", peerUrl).awaitReady();
      try (Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build();
          BackgroundLoad load = BackgroundLoad.start(client.kv(), "load-", 2, WRITERS)) {
        await().until(() -> AllConnected.of(client.connection()) && load.successes() > 100);
        EtcdMember leader = cluster.leader();

        leader.kill();
        cluster.awaitLeaderOtherThan(leader);
        long before = load.successes();
        await().until(() -> load.successes() > before + 100);
        List<LoadCall> calls = load.stop();

        Duration longest =
            calls.stream().map(LoadCall::took).max(Comparator.naturalOrder()).orElseThrow();
        List<LoadCall> unknown = BackgroundLoad.unknownWrites(calls);
        System.out.printf(
            "[figure] %s, leader killed beside a learner: longest call %d ms, %d unknown writes%n",
            backend, longest.toMillis(), unknown.size());
        BackgroundLoad.assertNoReadFailed(calls);
        assertThat(unknown) // those that were in flight to the leader
            .hasSizeLessThanOrEqualTo(WRITERS)
            .allSatisfy(write -> assertThat(write.took()).isLessThan(Duration.ofSeconds(2)));
      }
    }
  }
}
