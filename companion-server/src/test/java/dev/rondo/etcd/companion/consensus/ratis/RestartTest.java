package dev.rondo.etcd.companion.consensus.ratis;

import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.minus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.testing.Slow;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@Slow
final class RestartTest {

  @Test
  void eachMemberMayBeKilledAndStartedAgain() throws Exception {
    try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(3)) {
      int lines = 0;
      for (long victim = 1; victim <= 3; victim++) {
        cluster.leaderOf(cluster.members());
        cluster.kill(victim);
        cluster.leaderOf(minus(cluster.members(), victim));
        cluster.propose(cluster.leaderId(), "without " + victim);
        cluster.restart(victim);
        cluster.awaitLedgersOfSize(++lines);
      }
      assertThat(cluster.ledger(1).entries())
          .containsExactly("without 1", "without 2", "without 3");
    }
  }

  @Test
  void allMembersMayBeKilledAndStartedAgain() throws Exception {
    try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(3)) {
      long term = cluster.leader().leadership().term();
      cluster.proposeMany(1, "entry ", 1_000);

      Set.of(1L, 2L, 3L).forEach(cluster::kill);
      Set.of(1L, 2L, 3L).forEach(cluster::restart);

      cluster.leaderOf(cluster.members());
      cluster.awaitLedgersOfSize(1_000);
      assertThat(cluster.leader().leadership().term()).isGreaterThan(term);
    }
  }

  @Test
  void aSingleMemberKeepsItsEntriesAcrossARestart() throws Exception {
    try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(1)) {
      cluster.propose(1, "entry");

      cluster.kill(1);
      cluster.restart(1);

      cluster.awaitLedgersOfSize(1);
    }
  }

  @Test
  void startingAndStoppingTwentyClustersLeaksNoThreads() throws Exception {
    startAndStop(); // what the first one needs for all, it may leave
    var before = threads();

    for (int round = 1; round <= 20; round++) {
      startAndStop();
    }

    await().untilAsserted(() -> assertThat(threads()).isSubsetOf(before));
  }

  private static void startAndStop() throws Exception {
    try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(3)) {
      cluster.propose(1, "entry");
      cluster.kill(2);
    }
  }

  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> !name.startsWith("awaitility"))
        .collect(Collectors.toSet());
  }

  @Test
  void aSecondCloseIsHarmless() {
    try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(1)) {
      cluster.member(1).close();
      cluster.member(1).close();

      assertThat(cluster.member(1).leadership().isKnown()).isFalse();
    }
  }
}
