package dev.rondo.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberAddResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberPromoteResponse;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberRemoveResponse;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.MemberUpdateResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterClientTest {
  private static final URI PEER_URL = URI.create("http://10.0.0.4:2380");
  private static final MemberId ID = MemberId.of(0xfedcba9876543210L);
  private static final dev.rondo.etcd.wire.Member STARTED =
      dev.rondo.etcd.wire.Member.newBuilder()
          .setID(1)
          .setName("m0")
          .addPeerURLs("http://10.0.0.1:2380")
          .addClientURLs("http://10.0.0.1:2379")
          .build();
  private static final dev.rondo.etcd.wire.Member ADDED =
      dev.rondo.etcd.wire.Member.newBuilder()
          .setID(ID.value())
          .addPeerURLs(PEER_URL.toString())
          .setIsLearner(true)
          .build();

  private final FakeClusterCalls calls = new FakeClusterCalls();
  private final ClusterClient cluster =
      new ClusterClient(
          calls, List::of, () -> Connection.builder().endpoints("http://10.0.0.1:2379").build());

  @BeforeEach
  void replyToReads() {
    calls.reply(KVGrpc.getRangeMethod(), RangeResponse.getDefaultInstance());
    calls.reply(ClusterGrpc.getMemberListMethod(), MemberListResponse.getDefaultInstance());
    calls.reply(MaintenanceGrpc.getStatusMethod(), StatusResponse.getDefaultInstance());
  }

  @Test
  void listsMembersLinearizably() {
    calls.reply(
        ClusterGrpc.getMemberListMethod(),
        MemberListResponse.newBuilder().addMembers(STARTED).addMembers(ADDED).build());

    List<Member> list = cluster.list();

    assertThat(list)
        .containsExactly(
            new Member(
                MemberId.of(1),
                "m0",
                List.of(URI.create("http://10.0.0.1:2380")),
                List.of("http://10.0.0.1:2379"),
                false),
            new Member(ID, "", List.of(PEER_URL), List.of(), true));
    assertThat(list).extracting(Member::isStarted).containsExactly(true, false);
    assertThat(calls.last().request(MemberListRequest.class).getLinearizable()).isTrue();
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isTrue();
  }

  @Test
  void listsMembersLocallyWithoutALeader() {
    calls.reply(ClusterGrpc.getMemberListMethod(), MemberListResponse.getDefaultInstance());

    cluster.listLocally();

    assertThat(calls.last().request(MemberListRequest.class).getLinearizable()).isFalse();
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isFalse();
    assertThat(calls.last().rpc().has(Rpc.Trait.LEARNERS)).isFalse();
  }

  @Test
  void addsAVotingMember() {
    replyToAdd();

    MemberAdded added = cluster.add(PEER_URL, URI.create("https://etcd-4:2380"));

    assertThat(added.member().id()).isEqualTo(ID);
    assertThat(added.members()).hasSize(2);
    MemberAddRequest request = calls.last().request(MemberAddRequest.class);
    assertThat(request.getPeerURLsList())
        .containsExactly("http://10.0.0.4:2380", "https://etcd-4:2380");
    assertThat(request.getIsLearner()).isFalse();
    assertIsWrite();
  }

  @Test
  void addsALearner() {
    replyToAdd();

    cluster.addLearner(PEER_URL);

    assertThat(calls.last().request(MemberAddRequest.class).getIsLearner()).isTrue();
    assertIsWrite();
  }

  private void replyToAdd() {
    calls.reply(
        ClusterGrpc.getMemberAddMethod(),
        MemberAddResponse.newBuilder()
            .setMember(ADDED)
            .addMembers(STARTED)
            .addMembers(ADDED)
            .build());
  }

  @Test
  void promotesALearner() {
    calls.reply(
        ClusterGrpc.getMemberPromoteMethod(),
        MemberPromoteResponse.newBuilder().addMembers(STARTED).build());

    List<Member> members = cluster.promote(ID);

    assertThat(members).hasSize(1);
    assertThat(calls.last().request(MemberPromoteRequest.class).getID()).isEqualTo(ID.value());
    assertIsWrite();
  }

  @Test
  void updatesPeerUrls() {
    calls.reply(
        ClusterGrpc.getMemberUpdateMethod(),
        MemberUpdateResponse.newBuilder().addMembers(STARTED).build());

    List<Member> members = cluster.update(ID, PEER_URL);

    assertThat(members).hasSize(1);
    MemberUpdateRequest request = calls.last().request(MemberUpdateRequest.class);
    assertThat(request.getID()).isEqualTo(ID.value());
    assertThat(request.getPeerURLsList()).containsExactly("http://10.0.0.4:2380");
    assertIsWrite();
  }

  @Test
  void removesAMember() {
    calls.reply(
        ClusterGrpc.getMemberRemoveMethod(),
        MemberRemoveResponse.newBuilder().addMembers(STARTED).build());

    List<Member> members = cluster.remove(ID);

    assertThat(members).hasSize(1);
    assertThat(calls.last().request(MemberRemoveRequest.class).getID()).isEqualTo(ID.value());
    assertIsWrite();
  }

  @Test
  void addSendsALinearizableReadFirstAndProceedsEvenIfTheReadFails() {
    var read = new CompletableFuture<RangeResponse>();
    calls.on(KVGrpc.getRangeMethod(), (endpoint, request) -> read);
    replyToAdd();

    CompletableFuture<MemberAdded> added = cluster.async().add(PEER_URL);
    assertThat(calls.last().request(RangeRequest.class).getSerializable()).isFalse();
    read.completeExceptionally(new IllegalStateException("no permission"));

    assertThat(added.join().member().id()).isEqualTo(ID);
  }

  @Test
  void promotesEvenIfTheVersionIsUnknown() {
    hideTheVersion();
    calls.reply(
        ClusterGrpc.getMemberPromoteMethod(),
        MemberPromoteResponse.newBuilder().addMembers(STARTED).build());

    assertThat(cluster.promote(ID)).hasSize(1);
  }

  @Test
  void refusesToUpdateALearnerIfTheVersionIsUnknown() {
    hideTheVersion();
    calls.reply(
        ClusterGrpc.getMemberListMethod(),
        MemberListResponse.newBuilder().addMembers(STARTED).addMembers(ADDED).build());

    assertThatThrownBy(() -> cluster.update(ID, PEER_URL))
        .hasMessageContaining("Remove the learner");
  }

  private void hideTheVersion() {
    var denied = new IllegalStateException("no permission");
    calls.on(
        MaintenanceGrpc.getStatusMethod(), (at, request) -> CompletableFuture.failedFuture(denied));
  }

  private void assertIsWrite() {
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.WRITE);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isTrue();
  }

  @Test
  void rejectsMemberIdNoneWithoutSendingARequest() {
    for (Runnable call :
        List.<Runnable>of(
            () -> cluster.promote(MemberId.NONE),
            () -> cluster.update(MemberId.NONE, PEER_URL),
            () -> cluster.remove(MemberId.NONE))) {
      assertThatIllegalArgumentException()
          .isThrownBy(call::run)
          .withMessage("member must be a valid member ID, but was 0");
    }
    assertThat(calls.made()).isEmpty();
  }

  @Test
  void rejectsInvalidOrMissingPeerUrlsWithoutSendingARequest() {
    assertThatIllegalArgumentException().isThrownBy(() -> cluster.add(URI.create("http://a")));
    assertThatIllegalArgumentException().isThrownBy(cluster::addLearner);
    assertThatIllegalArgumentException().isThrownBy(() -> cluster.async().update(ID));
    assertThat(calls.made()).isEmpty();
  }

  @Test
  void makesCallsWithTheSettingsOfTheClient() {
    calls.reply(ClusterGrpc.getMemberListMethod(), MemberListResponse.getDefaultInstance());

    cluster.with(call -> call.timeout(Duration.ofSeconds(3))).async().list().join();
    cluster.list();

    assertThat(calls.made())
        .extracting(made -> made.settings().timeout())
        .containsExactly(Duration.ofSeconds(3), CallSettings.DEFAULT.timeout());
  }

  @Test
  void cancelsTheCallWhenItsFutureIsCancelled() {
    var answer = new CompletableFuture<MemberListResponse>();
    calls.on(ClusterGrpc.getMemberListMethod(), (endpoint, request) -> answer);

    cluster.async().list().cancel(true);

    assertThat(answer).isCancelled();
  }
}
