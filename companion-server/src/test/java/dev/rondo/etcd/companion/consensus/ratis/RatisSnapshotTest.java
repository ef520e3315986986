package dev.rondo.etcd.companion.consensus.ratis;

import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.get;
import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.plus;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import org.junit.jupiter.api.Test;

@Slow
@FullRun.Scenarios
final class RatisSnapshotTest {
  private static final int MANY = 120_000;

  /** So that the log grows beyond the size that is always kept. */
  private static final String LONG = "a line of some length ".repeat(5);

  @Test
  void aRestartedFollowerThatLagsFarBehindIsSentTheLeadersSnapshot() throws Exception {
    try (var cluster = cluster().startVoters(3)) {
      long away = cluster.follower();
      cluster.kill(away);
      cluster.proposeMany(cluster.leaderId(), LONG, MANY);

      cluster.restart(away);

      cluster.awaitLedgersOfSize(MANY);
      assertThat(cluster.ledger(away).loads).as("its own and the leader's").hasValueGreaterThan(1);
      cluster.propose(away, "after");
      cluster.awaitLedgersOfSize(MANY + 1);
    }
  }

  @Test
  void aPartitionedFollowerIsSentTheLeadersSnapshotWithoutARestart() throws Exception {
    try (var cluster = cluster().startVoters(3)) {
      cluster.proposeMany(1, "before ", 5_000);
      long away = cluster.follower();
      cluster.isolate(away);
      cluster.proposeMany(cluster.leaderId(), LONG, MANY);

      cluster.heal(away);

      cluster.awaitLedgersOfSize(5_000 + MANY);
      assertThat(cluster.ledger(away).loads).hasPositiveValue();
    }
  }

  @Test
  void aLearnerJoinsByTheLeadersSnapshotAndKeepsItWhenItStartsAgain() throws Exception {
    try (var cluster = cluster().startVoters(3)) {
      cluster.proposeMany(1, LONG, MANY);

      cluster.startLearner(4);
      var before = cluster.leader().configuration();
      var after = new Configuration(before.voters(), plus(before.learners(), 4));
      get(cluster.leader().reconfigure(before, after));

      cluster.awaitLedgersOfSize(MANY);
      assertThat(cluster.ledger(4).loads).hasPositiveValue();

      cluster.kill(4);
      cluster.propose(1, "while the learner is down");
      cluster.restart(4);

      cluster.awaitLedgersOfSize(MANY + 1);
      assertThat(cluster.member(4).configuration()).isEqualTo(after);
    }
  }

  @Test
  void leadershipIsHandedToAFollowerThatASnapshotBringsUpToDate() throws Exception {
    try (var cluster = cluster().startVoters(3)) {
      var leader = cluster.leader();
      long target = cluster.follower();
      cluster.isolate(target);
      cluster.proposeMany(cluster.leaderId(), LONG, MANY / 4);

      var handedOver = leader.transferLeadership(target, PATIENCE.dividedBy(2));
      cluster.heal(target);

      get(handedOver);
      await() // who leads has the snapshot, and takes it over soon after
          .untilAsserted(() -> assertThat(cluster.ledger(target).loads).hasPositiveValue());
    }
  }

  @Test
  void aSnapshotReplacesTheUncommittedEntriesOfADeposedLeader() throws Exception {
    try (var cluster = cluster().startVoters(3)) {
      long deposed = cluster.leaderId();
      cluster.isolate(deposed);
      var unused = cluster.member(deposed).propose(ByteString.copyFromUtf8("never committed"));
      var next = cluster.leaderOf(TestCluster.minus(cluster.members(), deposed));
      cluster.proposeMany(next.leadership().leader(), LONG, MANY);

      cluster.heal(deposed);

      cluster.awaitLedgersOfSize(MANY);
      assertThat(cluster.ledger(deposed).loads).hasPositiveValue();
    }
  }

  @Test
  void aMemberWithATrimmedLogRestartsFromItsOwnSnapshot() throws Exception {
    try (var cluster = cluster().startVoters(1)) {
      cluster.proposeMany(1, LONG, MANY);
      assertThat(cluster.member(1).entries().firstIndex()).isPositive();

      cluster.kill(1);
      cluster.restart(1);

      cluster.propose(cluster.leaderId(), "after");
      cluster.awaitLedgersOfSize(MANY + 1);
      assertThat(cluster.ledger(1).loads).hasValue(1);
    }
  }

  private static TestCluster cluster() {
    return new TestCluster(ConsensusTimings.CI, true, 10);
  }
}
