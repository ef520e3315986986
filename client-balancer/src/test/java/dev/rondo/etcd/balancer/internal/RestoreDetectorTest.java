package dev.rondo.etcd.balancer.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.internal.RestoreDetector.StorePosition;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestoreDetectorTest {
  private static final long CLUSTER = 0xc1;

  private final RestoreDetector history = new RestoreDetector();
  private final AtomicInteger replaced = new AtomicInteger();

  @BeforeEach
  void isAtRevision100InTerm5() {
    history.onReplaced(replaced::incrementAndGet);
    quorum(history.latest(), CLUSTER, 100, 5);
    quorum(history.latest(), CLUSTER, 100, 5);
  }

  private void quorum(StorePosition begun, long cluster, long revision, long term) {
    history.observe(begun, header(cluster, revision, term), true);
  }

  private static ResponseHeader header(long cluster, long revision, long term) {
    return ResponseHeader.newBuilder()
        .setClusterId(cluster)
        .setRevision(revision)
        .setRaftTerm(term)
        .build();
  }

  @Test
  void detectsARestoreIfAQuorumResponseHasALowerRevision() {
    quorum(history.latest(), CLUSTER, 99, 5);

    assertThat(history.latest()).isEqualTo(new StorePosition(1, CLUSTER, 99, 0, 5));
    assertThat(replaced).hasValue(1);
  }

  @Test
  void detectsARestoreIfAQuorumResponseHasALowerTermDespiteAHigherRevision() {
    quorum(history.latest(), CLUSTER, 200, 2);

    assertThat(history.latest()).isEqualTo(new StorePosition(1, CLUSTER, 200, 0, 2));
    assertThat(replaced).hasValue(1);
  }

  @Test
  void anOutOfOrderResponseDoesNotIndicateARestore() {
    StorePosition begun = history.latest();
    quorum(begun, CLUSTER, 102, 6);

    quorum(begun, CLUSTER, 101, 5);

    assertThat(history.latest()).isEqualTo(new StorePosition(0, CLUSTER, 102, 5, 6));
    assertThat(replaced).hasValue(0);
  }

  @Test
  void ignoresALowerRevisionAndHigherTermInALocalResponse() {
    history.observe(history.latest(), header(CLUSTER, 90, 50), false);
    quorum(history.latest(), CLUSTER, 100, 5);

    assertThat(history.latest()).isEqualTo(new StorePosition(0, CLUSTER, 100, 5, 5));
    assertThat(replaced).hasValue(0);
  }

  @Test
  void detectsANewClusterIdAndIgnoresLateResponsesFromTheOldCluster() {
    StorePosition begun = history.latest();
    history.observe(begun, header(0xc2, 7, 2), false);

    quorum(begun, CLUSTER, 101, 5);

    assertThat(history.latest()).isEqualTo(new StorePosition(1, 0xc2, 7, 0, 0));
    assertThat(replaced).hasValue(1);
  }

  @Test
  void aLowerTermAfterAnUnconfirmedHigherTermDoesNotIndicateARestore() {
    quorum(history.latest(), CLUSTER, 100, 6);

    quorum(history.latest(), CLUSTER, 100, 5);

    assertThat(replaced).hasValue(0);
  }

  private void status(long member, long leader, long raftIndex) {
    history.observeStatus(
        history.latest(), history.raftIndexes(), statusOf(member, leader, raftIndex));
  }

  private static StatusResponse statusOf(long member, long leader, long raftIndex) {
    return StatusResponse.newBuilder()
        .setHeader(header(CLUSTER, 120, 5).toBuilder().setMemberId(member))
        .setLeader(leader)
        .setRaftIndex(raftIndex)
        .build();
  }

  @Test
  void detectsARestoreOnceIfTheRaftIndexesFall() {
    status(1, 1, 107);
    status(2, 1, 107);

    status(1, 1, 6);
    status(2, 1, 6);

    assertThat(history.latest()).isEqualTo(new StorePosition(1, CLUSTER, 120, 0, 0));
    assertThat(replaced).hasValue(1);
  }

  @Test
  void aCrashALaggingMemberAndAStartingMemberDoNotIndicateARestore() {
    status(1, 1, 107);

    status(1, 1, 100);
    status(2, 1, 6);
    status(1, 0, 6);

    assertThat(replaced).hasValue(0);
  }

  @Test
  void anOutOfOrderStatusDoesNotIndicateARestore() {
    RestoreDetector.RaftIndexes known = history.raftIndexes();
    status(1, 1, 107);

    history.observeStatus(history.latest(), known, statusOf(1, 1, 6));

    assertThat(replaced).hasValue(0);
  }

  @Test
  void ignoresResponsesWithoutAHeader() {
    history.observe(history.latest(), ResponseHeader.getDefaultInstance(), true);

    assertThat(replaced).hasValue(0);
  }
}
