package dev.rondo.etcd.companion.consensus.ratis;

import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.get;
import static dev.rondo.etcd.companion.consensus.ratis.TestCluster.minus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.companion.consensus.NotProposedException;
import dev.rondo.etcd.companion.consensus.NotProposedException.NotProposedReason;
import dev.rondo.etcd.companion.consensus.ProposalOutcomeUnknownException;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@Slow
@FullRun.Scenarios
final class RatisProposalTest {
  private static final ByteString ENTRY = ByteString.copyFromUtf8("entry");

  @Test
  void allMembersApplyTheSameEntriesOnceInOneOrderWhoeverProposes() throws Exception {
    try (var cluster = cluster(3)) {
      var proposals = new ArrayList<CompletableFuture<Void>>();

      for (int number = 0; number < 3_000; number++) {
        var proposer = cluster.member(1 + number % 3);
        proposals.add(proposer.propose(ByteString.copyFromUtf8("entry " + number)));
      }
      for (var proposal : proposals) {
        get(proposal);
      }

      cluster.awaitLedgersOfSize(3_000);
      assertThat(new HashSet<>(cluster.ledger(1).entries())).hasSize(3_000);
    }
  }

  @Test
  void anEntryIsAppliedByTheLeaderWhenItsProposalCompletes() throws Exception {
    try (var cluster = cluster(3)) {
      get(cluster.leader().propose(ENTRY));

      assertThat(cluster.ledger(cluster.leaderId()).entries()).containsExactly("entry");
    }
  }

  @Test
  @Measured
  void followersApplyACommitWithoutWaitingForTheNextHeartbeat() throws Exception {
    var slow = Duration.ofSeconds(10);
    var consensusTimings =
        new ConsensusTimings(slow.multipliedBy(3), slow.multipliedBy(4), slow, slow);
    try (var cluster = new TestCluster(consensusTimings).startVoters(3)) {
      get(cluster.leader().propose(ENTRY));

      await()
          .atMost(Timed.limit(slow.dividedBy(2)))
          .untilAsserted(() -> cluster.awaitLedgersOfSize(1));
    }
  }

  @Test
  void acceptsAMaximumSizeEntryAndRejectsLargerOrEmptyEntries() throws Exception {
    try (var cluster = cluster(3)) {
      var follower = cluster.member(cluster.follower());

      get(follower.propose(ByteString.copyFrom(new byte[Consensus.MAX_ENTRY_BYTES])));

      cluster.awaitLedgersOfSize(1);
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> follower.propose(ByteString.copyFrom(new byte[Consensus.MAX_ENTRY_BYTES + 1])))
          .withMessage(
              "internal error: a Raft log entry must have 1 byte to 33 MiB, but had 34603009 bytes;"
                  + " this is a bug in the companion");
      assertThatIllegalArgumentException().isThrownBy(() -> follower.propose(ByteString.EMPTY));
    }
  }

  @Test
  void anEntryIsNotProposedIfTheLinkToTheLeaderIsCut() {
    try (var cluster = cluster(3)) {
      long leader = cluster.leaderId();
      long follower = cluster.follower();
      cluster.network.cut(follower, leader);

      assertThatThrownBy(() -> get(cluster.member(follower).propose(ENTRY)))
          .isInstanceOfSatisfying(
              NotProposedException.class,
              e -> assertThat(e.reason()).isEqualTo(NotProposedReason.NO_LEADER));
      assertThat(cluster.ledger(leader).entries()).isEmpty();
    }
  }

  @Test
  void theOutcomeIsUnknownIfTheAnswerOfTheLeaderIsLost() throws Exception {
    try (var cluster = cluster(3)) {
      long leader = cluster.leaderId();
      long follower = cluster.follower();
      cluster.network.delay(leader, follower, Duration.ofSeconds(2), Duration.ZERO);

      var proposal = cluster.member(follower).propose(ENTRY);
      await().until(() -> cluster.ledger(leader).size() == 1);
      cluster.network.cut(leader, follower);

      assertThatThrownBy(() -> get(proposal)).isInstanceOf(ProposalOutcomeUnknownException.class);
      cluster.network.heal(leader, follower);
      cluster.awaitLedgersOfSize(1);
    }
  }

  @Test
  void theOutcomeIsUnknownIfTheLeaderIsDeposedWithTheEntryInItsLog() throws Exception {
    try (var cluster = cluster(3)) {
      long old = cluster.leaderId();
      cluster.isolate(old);

      assertThatThrownBy(() -> get(cluster.member(old).propose(ENTRY)))
          .isInstanceOf(ProposalOutcomeUnknownException.class);

      cluster.leaderOf(minus(cluster.members(), old));
      cluster.heal(old);
      cluster.leaderOf(cluster.members());
      cluster.propose(old, "agreed");
      cluster.awaitLedgersOfSize(1);
      assertThat(cluster.ledger(old).entries()).containsExactly("agreed");
    }
  }

  @Test
  void nothingIsProposedWithoutALeader() {
    try (var cluster = cluster(3)) {
      long survivor = cluster.follower();
      minus(cluster.members(), survivor).forEach(cluster::kill);
      await().until(() -> !cluster.member(survivor).leadership().isKnown());

      assertThatThrownBy(() -> get(cluster.member(survivor).propose(ENTRY)))
          .isInstanceOf(NotProposedException.class)
          .hasMessage("no leader is known");
    }
  }

  @Test
  void theOutcomeIsUnknownIfTheProposerIsClosedWithTheEntryInFlight() throws Exception {
    try (var cluster = cluster(3)) {
      long old = cluster.leaderId();
      cluster.isolate(old);
      var proposal = cluster.member(old).propose(ENTRY);

      cluster.kill(old);

      assertThatThrownBy(() -> get(proposal)).isInstanceOf(ProposalOutcomeUnknownException.class);
    }
  }

  @Test
  void aPeerRequestIsAnsweredByItsTargetMember() throws Exception {
    try (var cluster = cluster(3)) {
      var answer = get(cluster.member(1).sendRequest(2, ByteString.copyFromUtf8("hello")));

      assertThat(answer.toStringUtf8()).isEqualTo("hello from 1");
    }
  }

  private TestCluster cluster(int count) {
    var cluster = new TestCluster(ConsensusTimings.CI).startVoters(count);
    cluster.leaderOf(cluster.members());
    return cluster;
  }
}
