package dev.rondo.etcd.cluster.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.cluster.FakeClusterCalls;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmRequest.AlarmAction;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.DefragmentResponse;
import dev.rondo.etcd.wire.DowngradeInfo;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.HashKVResponse;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.MoveLeaderResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MaintenanceClientTest {
  private static final Endpoint FIRST = Endpoint.parse("http://10.0.0.1:2379");
  private static final Endpoint SECOND = Endpoint.parse("http://10.0.0.2:2379");
  private static final Endpoint THIRD = Endpoint.parse("http://10.0.0.3:2379");

  private final FakeClusterCalls calls = new FakeClusterCalls(FIRST, SECOND, THIRD);
  private final MaintenanceClient maintenance = new MaintenanceClient(calls);

  @Test
  void readsTheStatusOfTheGivenMember() {
    calls.reply(
        MaintenanceGrpc.getStatusMethod(),
        StatusResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setMemberId(2).setRevision(11))
            .setVersion("3.6.0")
            .setDbSize(100)
            .setDbSizeInUse(40)
            .setLeader(2)
            .setRaftIndex(12)
            .setRaftTerm(13)
            .setRaftAppliedIndex(14)
            .addErrors("memberID:2 alarm:NOSPACE ")
            .setIsLearner(true)
            .setStorageVersion("3.6.0")
            .setDbSizeQuota(200)
            .setDowngradeInfo(DowngradeInfo.newBuilder().setEnabled(true).setTargetVersion("3.5.0"))
            .build());

    MemberStatus status = maintenance.status(SECOND);

    assertThat(status.header().memberId()).isEqualTo(MemberId.of(2));
    assertThat(status.header().revision()).isEqualTo(Revision.of(11));
    assertThat(status.version()).isEqualTo("3.6.0");
    assertThat(status.dbSize()).isEqualTo(100);
    assertThat(status.dbSizeInUse()).isEqualTo(40);
    assertThat(status.leader()).isEqualTo(MemberId.of(2));
    assertThat(status.isLeader()).isTrue();
    assertThat(status.raftIndex()).isEqualTo(12);
    assertThat(status.raftTerm()).isEqualTo(13);
    assertThat(status.raftAppliedIndex()).isEqualTo(14);
    assertThat(status.errors()).containsExactly("memberID:2 alarm:NOSPACE ");
    assertThat(status.isLearner()).isTrue();
    assertThat(status.storageVersion()).contains("3.6.0");
    assertThat(status.dbSizeQuota()).hasValue(200);
    assertThat(status.downgradeTarget()).contains("3.5.0");
    assertThat(calls.last().endpoint()).contains(SECOND);
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isFalse();
  }

  @Test
  void statusFieldsThatAnOldServerOmitsAreEmpty() {
    calls.reply(MaintenanceGrpc.getStatusMethod(), StatusResponse.getDefaultInstance());

    MemberStatus status = maintenance.status(FIRST);

    assertThat(status.leader()).isEqualTo(MemberId.NONE);
    assertThat(status.isLeader()).isFalse();
    assertThat(status.storageVersion()).isEqualTo(Optional.empty());
    assertThat(status.dbSizeQuota()).isEqualTo(OptionalLong.empty());
    assertThat(status.downgradeTarget()).isEqualTo(Optional.empty());
  }

  @Test
  void refusesAnEndpointThatTheConnectionDoesNotHave() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> maintenance.async().status(Endpoint.parse("http://10.0.0.9:2379")));
  }

  @Test
  void listsAlarmsOfTypesItDoesNotKnow() {
    calls.reply(MaintenanceGrpc.getAlarmMethod(), alarms(1, 2, 99));

    List<Alarm> raised = maintenance.alarms();

    assertThat(raised)
        .containsExactly(
            new Alarm(MemberId.of(10), AlarmType.NOSPACE),
            new Alarm(MemberId.of(11), AlarmType.CORRUPT),
            new Alarm(MemberId.of(12), new AlarmType(99)));
    assertThat(raised)
        .extracting(alarm -> alarm.type().toString())
        .containsExactly("NOSPACE", "CORRUPT", "99");
    AlarmRequest request = calls.last().request(AlarmRequest.class);
    assertThat(request).isEqualTo(AlarmRequest.getDefaultInstance());
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isTrue();
  }

  @Test
  void disarmsAnAlarmOfATypeItDoesNotKnow() {
    calls.reply(MaintenanceGrpc.getAlarmMethod(), AlarmResponse.getDefaultInstance());

    List<Alarm> disarmed = maintenance.disarm(new Alarm(MemberId.of(12), new AlarmType(99)));

    assertThat(disarmed).isEmpty();
    AlarmRequest request = calls.last().request(AlarmRequest.class);
    assertThat(request.getAction()).isEqualTo(AlarmAction.DEACTIVATE);
    assertThat(request.getMemberID()).isEqualTo(12);
    assertThat(request.getAlarmValue()).isEqualTo(99);
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.REPEATABLE);
  }

  private static AlarmResponse alarms(int... types) {
    AlarmResponse.Builder alarms = AlarmResponse.newBuilder();
    for (int i = 0; i < types.length; i++) {
      alarms.addAlarms(AlarmMember.newBuilder().setMemberID(10 + i).setAlarmValue(types[i]));
    }
    return alarms.build();
  }

  @Test
  void defragmentsTheGivenMember() {
    calls.reply(MaintenanceGrpc.getDefragmentMethod(), DefragmentResponse.getDefaultInstance());

    maintenance.defragment(THIRD);

    assertThat(calls.last().endpoint()).contains(THIRD);
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.BLOCKING);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isFalse();
  }

  @Test
  void hashesTheGivenMemberUpToARevision() {
    calls.reply(
        MaintenanceGrpc.getHashKVMethod(),
        HashKVResponse.newBuilder()
            .setHash(0xffffffff)
            .setCompactRevision(4)
            .setHashRevision(5)
            .build());

    KeyValueHash hash = maintenance.hashKv(SECOND, Revision.of(5));

    assertThat(hash.hash()).isEqualTo(0xffffffffL);
    assertThat(hash.compactRevision()).isEqualTo(Revision.of(4));
    assertThat(hash.hashRevision()).isEqualTo(Revision.of(5));
    assertThat(calls.last().request(HashKVRequest.class).getRevision()).isEqualTo(5);
    assertThat(calls.last().endpoint()).contains(SECOND);
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(calls.last().rpc().has(Rpc.Trait.LEADER)).isFalse();
  }

  @Test
  void hashKvReportsNoCompactRevisionIfTheMemberWasNeverCompacted() {
    calls.reply(
        MaintenanceGrpc.getHashKVMethod(),
        HashKVResponse.newBuilder().setCompactRevision(-1).build());

    KeyValueHash hash = maintenance.hashKv(FIRST, Revision.NONE);

    assertThat(hash.compactRevision()).isEqualTo(Revision.NONE);
    assertThat(hash.hashRevision()).isEqualTo(Revision.NONE);
  }

  @Test
  void asksAnyMemberToMoveTheLeadership() {
    calls.reply(MaintenanceGrpc.getMoveLeaderMethod(), MoveLeaderResponse.getDefaultInstance());

    maintenance.moveLeader(MemberId.of(1));

    assertThat(calls.last().endpoint()).isEmpty();
    assertThat(calls.last().request(MoveLeaderRequest.class).getTargetID()).isEqualTo(1);
    assertThat(calls.last().rpc().kind()).isEqualTo(Rpc.Idempotency.WRITE);
  }

  @Test
  void moveLeaderRejectsMemberIdNone() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> maintenance.async().moveLeader(MemberId.NONE))
        .withMessage("target must be a valid member ID, but was 0");
  }
}
