package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests companion members that join a running cluster, and learners. */
@Timeout(180)
@FullRun.Scenarios
class JoiningTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);
  private static final int KEYS = 100_000;
  private static final int KEYS_PER_TXN = 100;

  /**
   * Small enough that the leader has dropped the first entries of its log after {@link #KEYS} keys,
   * even if many transactions share one entry.
   */
  private static final int SNAPSHOT_ENTRIES = 10;

  /** The number of transactions in flight. All of them may share one entry of the log. */
  private static final int IN_FLIGHT = 16;

  /** Large enough that the log grows beyond the size that is always kept. */
  private static final ByteString VALUE =
      ByteString.copyFromUtf8("a value of some length ".repeat(4));

  @TempDir private Path folder;

  @Test
  void aNewMemberCatchesUpFromTheLeadersSnapshot() throws Exception {
    try (var cluster = three()) {
      fill(cluster, 0, KEYS);

      var joined = cluster.addMember();

      awaitKeys(joined, KEYS);
      assertThat(snapshotsTakenOver(cluster, joined)).isPositive();
      assertSameHash(cluster, joined);
    }
  }

  @Test
  void aRestartedMemberCatchesUpFromASnapshotIfTheLogWasTruncated() throws Exception {
    try (var cluster = three()) {
      fill(cluster, 0, KEYS / 5);
      var away = follower(cluster);
      away.kill();
      fill(cluster, KEYS / 5, KEYS);

      away.restart();

      awaitKeys(away, KEYS);
      assertThat(snapshotsTakenOver(cluster, away)).isPositive();
      assertSameHash(cluster, away);
    }
  }

  @Test
  void aLearnerRefusesAllButLocalReads() {
    try (var cluster = three()) {
      fill(cluster, 0, KEYS_PER_TXN);
      var learner = cluster.addLearner();
      awaitKeys(learner, KEYS_PER_TXN);
      try (var wire = WireMember.of(learner)) {
        var key = key(0);
        assertThat(
                List.of(
                    statusOf(() -> wire.kv().range(RangeRequest.newBuilder().setKey(key).build())),
                    statusOf(() -> wire.kv().put(PutRequest.newBuilder().setKey(key).build())),
                    statusOf(
                        () ->
                            wire.leases()
                                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())),
                    endOfWatch(wire)))
            .extracting(Status::getCode, Status::getDescription)
            .containsOnly(
                tuple(Status.Code.UNAVAILABLE, "etcdserver: rpc not supported for learner"));
      }
    }
  }

  @Test
  void aLearnerIsPromotedOnceItHasCaughtUp() {
    try (var cluster = three();
        var wire = WireMember.of(cluster.leader())) {
      var learner = cluster.addLearner();
      awaitKeys(learner, 0);
      var promote = MemberPromoteRequest.newBuilder().setID(learner.id()).build();

      learner.isolate();
      fill(cluster, 0, KEYS / 5);
      var tooSoon = statusOf(() -> wire.cluster().memberPromote(promote));
      learner.heal();
      await()
          .atMost(LONG_WAIT)
          .ignoreExceptionsMatching(
              e -> Status.fromThrowable(e).getCode() == Status.Code.FAILED_PRECONDITION)
          .until(() -> wire.cluster().memberPromote(promote).getMembersCount() == 4);

      assertThat(tooSoon.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
      assertThat(tooSoon.getDescription())
          .isEqualTo("etcdserver: can only promote a learner member which is in sync with leader");
      // the learner applies the entries that it has received, and gets no more of them
      learner.isolate();
      await().atMost(LONG_WAIT).until(() -> keys(learner) > KEYS / 5 * 8 / 10);
      learner.heal();
      await().atMost(LONG_WAIT).until(() -> !learner.isLearner());
      cluster.moveLeader(3);
      assertThat(cluster.leader()).isEqualTo(learner);
    }
  }

  @Test
  void aLearnerNeverLeads() {
    try (var cluster = CompanionCluster.builder().members(3).start()) {
      var learner = cluster.addLearner();
      try (var wire = WireMember.of(cluster.leader())) {
        var refused =
            statusOf(
                () ->
                    wire.maintenance()
                        .moveLeader(
                            MoveLeaderRequest.newBuilder().setTargetID(learner.id()).build()));
        assertThat(refused.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refused.getDescription()).isEqualTo("etcdserver: bad leader transferee");
      }

      cluster.leader().kill();
      var next = cluster.awaitLeader();
      assertThat(next).isNotEqualTo(learner);

      // Only one voter of three is left. The learner does not count for the quorum.
      next.kill();
      await()
          .atMost(LONG_WAIT)
          .during(Duration.ofSeconds(4))
          .until(() -> cluster.members().stream().noneMatch(CompanionMember::isLeader));
    }
  }

  /** Returns a cluster that keeps its leader while the load leaves it no processor for seconds. */
  private static CompanionCluster three() {
    return CompanionCluster.builder()
        .members(3)
        .snapshotEntries(SNAPSHOT_ENTRIES)
        .timings(new Timings(Duration.ofSeconds(10), Timings.CI.heartbeat()))
        .strictReconfiguration(false) // or a change would wait for several election timeouts
        .start();
  }

  private static CompanionMember follower(CompanionCluster cluster) {
    return cluster.members().stream().filter(member -> !member.isLeader()).findAny().orElseThrow();
  }

  /** Writes the keys from {@code from} to {@code to}, many at a time. */
  private static void fill(CompanionCluster cluster, int from, int to) {
    var slots = new Semaphore(IN_FLIGHT);
    var answers = new ArrayList<ListenableFuture<TxnResponse>>();
    try (var wire = WireMember.of(cluster.leader())) {
      for (int i = from; i < to; i += KEYS_PER_TXN) {
        slots.acquireUninterruptibly();
        var answer = wire.kvAsync().txn(puts(i, i + KEYS_PER_TXN));
        answer.addListener(slots::release, MoreExecutors.directExecutor());
        answers.add(answer);
      }
      slots.acquireUninterruptibly(IN_FLIGHT);
    }
    assertThat(answers).allSatisfy(answer -> assertThat(answer.get().getSucceeded()).isTrue());
  }

  private static TxnRequest puts(int from, int to) {
    var txn = TxnRequest.newBuilder();
    for (int i = from; i < to; i++) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(key(i)).setValue(VALUE)));
    }
    return txn.build();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key-" + number);
  }

  private static long keys(CompanionMember member) {
    try (var wire = WireMember.of(member)) {
      return wire.countLocally().getCount();
    }
  }

  private static void awaitKeys(CompanionMember member, long count) {
    try (var wire = WireMember.of(member)) {
      await()
          .atMost(LONG_WAIT)
          .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
          .until(() -> wire.countLocally().getCount() == count);
    }
  }

  private static void assertSameHash(CompanionCluster cluster, CompanionMember member) {
    try (var leader = WireMember.of(cluster.leader());
        var wire = WireMember.of(member)) {
      long revision = wire.countLocally().getHeader().getRevision();
      assertThat(wire.hash(revision)).isEqualTo(leader.hash(revision));
    }
  }

  private long snapshotsTakenOver(CompanionCluster cluster, CompanionMember member)
      throws IOException {
    var journal = folder.resolve("journal");
    cluster.writeLog(journal);
    return Files.readAllLines(journal).stream()
        .filter(line -> line.endsWith(member.name() + " installed a snapshot from the leader"))
        .count();
  }

  private static Status statusOf(Runnable call) {
    return catchThrowableOfType(StatusRuntimeException.class, call::run).getStatus();
  }

  private static Status endOfWatch(WireMember member) {
    var end = new CompletableFuture<Status>();
    member
        .watches()
        .watch(
            new StreamObserver<WatchResponse>() {
              @Override
              public void onNext(WatchResponse response) {
                end.completeExceptionally(new AssertionError("was answered " + response));
              }

              @Override
              public void onError(Throwable cause) {
                end.complete(Status.fromThrowable(cause));
              }

              @Override
              public void onCompleted() {
                end.complete(Status.OK);
              }
            });
    return end.orTimeout(LONG_WAIT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
