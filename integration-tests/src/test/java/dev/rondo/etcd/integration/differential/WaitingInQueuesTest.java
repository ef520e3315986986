package dev.rondo.etcd.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.wire.CampaignRequest;
import dev.rondo.etcd.companion.wire.CampaignResponse;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LeaderRequest;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.companion.wire.LockRequest;
import dev.rondo.etcd.companion.wire.LockResponse;
import dev.rondo.etcd.companion.wire.ProclaimRequest;
import dev.rondo.etcd.companion.wire.ResignRequest;
import dev.rondo.etcd.companion.wire.UnlockRequest;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the calls of {@code v3lock} and {@code v3election} that wait, which random programs skip,
 * on the companion and on etcd.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("backends")
@Timeout(120)
class WaitingInQueuesTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("name");

  @Parameter private EtcdBackend backend;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private EtcdCluster cluster;

  static List<EtcdBackend> backends() {
    return EtcdBackend.companionAnd("3.5");
  }

  /** Starts a cluster with the leases 1 to 3. */
  private void start(int members) {
    cluster = backend.cluster().members(members).start();
    for (var endpoint : cluster.endpoints()) {
      var url = URI.create(endpoint);
      channels.add(
          NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build());
    }
    for (long lease = 1; lease <= 3; lease++) {
      LeaseGrpc.newBlockingStub(channels.get(0))
          .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
    }
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    cluster.close();
  }

  private List<Long> queue() {
    var keys =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("name/"))
            .setRangeEnd(ByteString.copyFromUtf8("name0"));
    return KVGrpc.newBlockingStub(channels.get(0)).range(keys.build()).getKvsList().stream()
        .map(KeyValue::getLease)
        .toList();
  }

  private ListenableFuture<LockResponse> lock(int member, long lease) {
    var lock =
        LockGrpc.newFutureStub(channels.get(member))
            .lock(LockRequest.newBuilder().setName(NAME).setLease(lease).build());
    await().until(() -> queue().contains(lease));
    return lock;
  }

  private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
    var request =
        CampaignRequest.newBuilder()
            .setName(NAME)
            .setLease(lease)
            .setValue(ByteString.copyFromUtf8(value));
    var campaign = ElectionGrpc.newFutureStub(channels.get(0)).campaign(request.build());
    await().until(() -> queue().contains(lease));
    return campaign;
  }

  private void revoke(long lease) {
    LeaseGrpc.newBlockingStub(channels.get(0))
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  @Test
  void waitersOnDifferentMembersGetTheLockInArrivalOrder() throws Exception {
    start(3);
    var first = lock(0, 3).get();
    var second = lock(1, 2);
    var third = lock(2, 1);

    LockGrpc.newBlockingStub(channels.get(2))
        .unlock(UnlockRequest.newBuilder().setKey(first.getKey()).build());

    assertThat(second.get().getKey().toStringUtf8()).isEqualTo("name/2");
    assertThat(third).isNotDone();
    revoke(2);
    assertThat(third.get().getHeader().getRevision())
        .isEqualTo(first.getHeader().getRevision() + 4);
  }

  @Test
  void aCancelledWaiterIsRemovedFromTheQueue() throws Exception {
    start(1);
    lock(0, 1).get();

    lock(0, 2).cancel(true);
    campaign(3, "").cancel(true);

    await().untilAsserted(() -> assertThat(queue()).containsExactly(1L));
  }

  @Test
  void aWaiterWhoseLeaseIsRevokedDoesNotGetTheLock() throws Exception {
    start(1);
    lock(0, 1).get();
    var second = lock(0, 2);

    revoke(2);
    revoke(1);

    assertThatThrownBy(second::get).cause().hasMessage("UNKNOWN: mutex: session is expired");
  }

  @Test
  void aWaiterKeepsItsQueuePositionWhenItRetriesAfterItsMemberIsKilled() throws Exception {
    start(3);
    int follower = cluster.leader() == cluster.member(1) ? 2 : 1;
    lock(0, 1).get();
    var lost = lock(follower, 2);
    var last = lock(0, 3);

    cluster.member(follower).kill();
    assertThatThrownBy(lost::get).cause().hasMessageStartingWith("UNAVAILABLE");
    var again = lock(0, 2);
    revoke(1);

    assertThat(again.get().getKey().toStringUtf8()).isEqualTo("name/2");
    assertThat(last).isNotDone();
  }

  @Test
  void anObserverSeesEachLeaderAndEachValue() throws Exception {
    start(1);
    var elections = ElectionGrpc.newBlockingStub(channels.get(0));
    var leaders = elections.observe(LeaderRequest.newBuilder().setName(NAME).build());

    var first = campaign(1, "first").get().getLeader();
    assertThat(leaders.next().getKv().getValue().toStringUtf8()).isEqualTo("first");
    var second = campaign(2, "second");
    for (int i = 0; i < 20; i++) {
      elections.proclaim(
          ProclaimRequest.newBuilder()
              .setLeader(first)
              .setValue(ByteString.copyFromUtf8("value " + i))
              .build());
    }
    assertThat(second).isNotDone();
    elections.resign(ResignRequest.newBuilder().setLeader(first).build());

    for (int i = 0; i < 20; i++) {
      assertThat(leaders.next().getKv().getValue().toStringUtf8()).isEqualTo("value " + i);
    }
    assertThat(leaders.next().getKv().getKey()).isEqualTo(second.get().getLeader().getKey());
  }
}
