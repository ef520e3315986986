package dev.rondo.etcd.simulation.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that the model has the behaviours of etcd with which a client must cope. */
class ConsensusModelTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

  private final SimulatedCluster cluster = new SimulatedCluster(1);

  private static CompletableFuture<Status> call(SimulatedMember member, MessageLite request) {
    CompletableFuture<Status> end = new CompletableFuture<>();
    MethodDescriptor<?, ?> method =
        request instanceof PutRequest ? KVGrpc.getPutMethod() : KVGrpc.getRangeMethod();
    member
        .open(method, new CallHeaders(true, ""), new CallReply(response -> {}, end::complete))
        .receive(request);
    return end;
  }

  @Test
  void anotherMemberLeadsWithinTwoElectionTimeoutsOfAKill() {
    SimulatedMember first = cluster.leader();

    first.kill();

    assertThat(cluster.time(cluster::leader))
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(2));
    assertThat(cluster.leader()).isNotEqualTo(first);
  }

  @Test
  void anIsolatedLeaderConfirmsNoReadAndThenRefusesCalls() {
    SimulatedMember leader = cluster.leader();

    leader.isolate();

    assertThat(cluster.await(call(leader, GET)).getDescription())
        .isEqualTo("etcdserver: request timed out");
    assertThat(cluster.await(call(leader, PUT)).getDescription())
        .isEqualTo("etcdserver: no leader");
  }

  @Test
  void aProposalToAKilledLeaderIsLostAndTimesOutAfterSevenSeconds() {
    SimulatedMember follower = cluster.followers().get(0);
    cluster.leader().kill();

    CompletableFuture<Status> put = call(follower, PUT);

    assertThat(cluster.runUntil("it ends", put::isDone)).isEqualTo(Duration.ofSeconds(7));
    assertThat(cluster.history().current().get("key")).isEmpty();
  }

  @Test
  void aProposalThatWaitedAtAFrozenLeaderMayCommitAfterItsTimeoutOrNever() {
    Set<Boolean> outcomes =
        LongStream.rangeClosed(1, 50)
            .mapToObj(ConsensusModelTest::commitsLate)
            .collect(Collectors.toSet());

    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }

  private static boolean commitsLate(long seed) {
    SimulatedCluster cluster = new SimulatedCluster(seed);
    SimulatedMember leader = cluster.leader();
    SimulatedMember follower = cluster.followers().get(0);
    leader.freeze();
    assertThat(cluster.await(call(follower, PUT)).isOk()).isFalse();

    cluster.advance(Duration.ofMillis(50)); // between two heartbeats
    leader.heal();
    cluster.advance(Duration.ofSeconds(1));
    return cluster.history().current().get("key").isPresent();
  }

  @Test
  void aRestoreEndsOneEpochAndBeginsAnother() {
    ConsensusModel.Backup empty = cluster.consensus().backup();
    cluster.await(call(cluster.leader(), PUT));

    cluster.consensus().restore(empty);

    assertThat(cluster.history().since(0))
        .extracting(epoch -> epoch.get("key").isPresent())
        .containsExactly(true, false);
  }
}
