package dev.rondo.etcd.companion.consensus.ratis;

import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.get;
import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.plus;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.testing.Slow;
import org.junit.jupiter.api.Test;

/** A member has taken entries, but its answer was lost, and nobody writes any more. */
@Slow
final class LostAnswerTest {

  @Test
  void leadershipIsHandedToAFollowerWhoseAnswerWasLost() throws Exception {
    try (var cluster = cluster()) {
      long leader = cluster.leaderId();
      long follower = cluster.follower();
      cluster.network.cut(follower, leader);
      cluster.propose(leader, "entry");
      await().until(() -> cluster.ledger(follower).size() == 1);
      cluster.network.heal(follower, leader);

      get(cluster.member(leader).transferLeadership(follower, PATIENCE.dividedBy(2)));

      assertThat(cluster.leaderOf(cluster.members())).isSameAs(cluster.member(follower));
    }
  }

  @Test
  void aLearnerWhoseAnswerWasLostJoins() throws Exception {
    try (var cluster = cluster()) {
      long leader = cluster.leaderId();
      cluster.propose(leader, "entry");
      var before = cluster.leader().configuration();
      var after = new Configuration(before.voters(), plus(before.learners(), 4));
      cluster.startLearner(4);
      cluster.network.cut(4, leader);

      var joined = cluster.member(leader).reconfigure(before, after);
      await().until(() -> cluster.ledger(4).size() == 1);
      cluster.network.heal(4, leader);

      get(joined);
      assertThat(cluster.leader().configuration()).isEqualTo(after);
    }
  }

  private TestCluster cluster() {
    var cluster = new TestCluster(ConsensusTimings.CI).startVoters(3);
    cluster.leaderOf(cluster.members());
    return cluster;
  }
}
