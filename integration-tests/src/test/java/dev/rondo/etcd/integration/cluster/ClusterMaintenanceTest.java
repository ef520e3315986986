package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.cluster.maintenance.KeyValueHash;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests maintenance calls, which are for a single member. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(120)
class ClusterMaintenanceTest {
  private static final Rpc<PutRequest, PutResponse> PUT = Rpcs.Kv.REPEATABLE_PUT;

  @Parameter EtcdBackend backend;

  private EtcdCluster etcd;
  private Connection connection;
  private MaintenanceClient maintenance;

  private void start(int members) {
    etcd = backend.cluster().members(members).start();
    connect(etcd.endpoints());
  }

  private void startSmall() {
    etcd = backend.cluster().quota(1 << 20).start();
    connect(etcd.endpoints());
  }

  private void connect(List<String> endpoints) {
    connection = Connection.builder().endpoints(endpoints).build();
    maintenance = MaintenanceClient.over(connection);
  }

  @AfterEach
  void close() {
    connection.close();
    etcd.close();
  }

  @Test
  void everyMemberReportsItsOwnStatus() {
    start(3);

    List<MemberStatus> statuses =
        etcd.endpoints().stream().map(Endpoint::parse).map(maintenance::status).toList();

    assertThat(statuses)
        .extracting(status -> status.header().memberId())
        .isEqualTo(etcd.members().stream().map(member -> MemberId.of(member.id())).toList())
        .doesNotHaveDuplicates();
    assertThat(statuses).filteredOn(MemberStatus::isLeader).hasSize(1);
    assertThat(statuses)
        .allSatisfy(
            status -> {
              assertThat(status.version()).isEqualTo(backend.version().toString());
              assertThat(status.dbSize()).isPositive();
              assertThat(status.dbSizeInUse()).isBetween(1L, status.dbSize());
              assertThat(status.raftIndex()).isPositive();
              assertThat(status.raftAppliedIndex()).isPositive();
              assertThat(status.raftTerm()).isPositive();
              assertThat(status.errors()).isEmpty();
              assertThat(status.isLearner()).isFalse();
              assertThat(status.dbSizeQuota().isPresent())
                  .isEqualTo(backend.version().isAtLeast(3, 6));
            });
  }

  @Test
  void membersAgreeOnTheHashOfARevision() {
    start(3);
    put("a", 10);
    Revision before = put("a", 10);
    Revision after = put("a", 20);

    List<KeyValueHash> hashes =
        etcd.endpoints().stream().map(url -> caughtUp(Endpoint.parse(url), before)).toList();
    KeyValueHash newest = caughtUp(Endpoint.parse(etcd.endpoints().get(0)), after);

    assertThat(hashes).extracting(KeyValueHash::hash).doesNotContain(newest.hash());
    assertThat(hashes.stream().map(KeyValueHash::hash).distinct()).hasSize(1);
    assertThat(hashes.stream().map(hash -> hash.header().memberId()).distinct()).hasSize(3);
    assertThat(newest.hash())
        .isEqualTo(
            maintenance.hashKv(Endpoint.parse(etcd.endpoints().get(0)), Revision.NONE).hash());
  }

  @Test
  void hashKvFailsForACompactedOrFutureRevision() {
    start(1);
    Endpoint endpoint = Endpoint.parse(etcd.endpoints().get(0));
    put("a", 10);
    Revision last = put("a", 10);
    compact(last);

    Code gone = codeOf(() -> maintenance.hashKv(endpoint, Revision.of(last.value() - 1)));
    Code yetToCome = codeOf(() -> maintenance.hashKv(endpoint, Revision.of(last.value() + 9)));

    assertThat(gone).isEqualTo(Code.COMPACTED);
    assertThat(yetToCome).isEqualTo(Code.FUTURE_REVISION);
    assertThat(maintenance.hashKv(endpoint, Revision.NONE).compactRevision()).isEqualTo(last);
  }

  private KeyValueHash caughtUp(Endpoint endpoint, Revision revision) {
    return await()
        .ignoreExceptions()
        .until(() -> maintenance.hashKv(endpoint, revision), hash -> true);
  }

  @Test
  void moveLeaderTransfersLeadershipToTheGivenMember() {
    start(3);
    MemberId target = MemberId.of(etcd.followers().get(0).id());

    maintenance.moveLeader(target);
    MemberStatus status = maintenance.status(Endpoint.parse(etcd.awaitLeader().endpoint()));
    maintenance.moveLeader(target); // is the leader already
    Code toNobody = codeOf(() -> maintenance.moveLeader(MemberId.of(0x1234)));

    assertThat(status.header().memberId()).isEqualTo(target);
    assertThat(toNobody).isEqualTo(Code.BAD_LEADER_TRANSFEREE);
  }

  /** etcd's response has no header, so only the next refusal shows that the leader has changed. */
  @Test
  void theLeadershipMovesSeveralTimesWithoutOtherCalls() {
    start(3);

    for (int i = 0; i < 3; i++) {
      EtcdMember target = etcd.followers().get(0);
      maintenance.moveLeader(MemberId.of(target.id()));
      etcd.awaitHealthy(PATIENCE);

      assertThat(etcd.leader()).isEqualTo(target);
    }
  }

  @Test
  void doesNotMoveTheLeadershipWhenTheConnectionDoesNotReachTheLeader() {
    etcd = backend.cluster().members(3).proxied().start();
    EtcdMember follower = etcd.followers().get(0);
    etcd.leader().proxy().refuse();
    connect(List.of(follower.endpoint()));

    var thrown =
        catchThrowableOfType(
            EtcdException.class,
            () ->
                maintenance
                    .with(call -> call.timeout(Duration.ofSeconds(1)))
                    .moveLeader(MemberId.of(follower.id())));

    assertThat(thrown)
        .satisfiesAnyOf(
            refused -> {
              assertThat(refused.code()).isEqualTo(Code.NOT_LEADER);
              assertThat(refused.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
            },
            late -> { // the last of several attempts was still waiting at the timeout
              assertThat(late.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
              assertThat(late.getSuppressed())
                  .extracting(Throwable::getMessage)
                  .isNotEmpty()
                  .allMatch(message -> message.endsWith("etcdserver: not leader"));
            });
    assertThat(etcd.leader()).isNotEqualTo(follower);
  }

  @Test
  void defragmentationGivesSpaceBack() {
    start(1);
    Endpoint endpoint = Endpoint.parse(etcd.endpoints().get(0));
    Revision last = Revision.NONE;
    for (int i = 0; i < 20; i++) {
      last = put("a", 200_000);
    }
    compact(last);
    MemberStatus before = maintenance.status(endpoint);

    maintenance.defragment(endpoint);

    assertThat(maintenance.status(endpoint).dbSize()).isLessThan(before.dbSize() / 2);
  }

  @Test
  void anAlarmIsRaisedListedAndDisarmed() {
    startSmall();
    MemberId member = MemberId.of(etcd.member(0).id());
    Endpoint endpoint = Endpoint.parse(etcd.endpoints().get(0));
    List<Alarm> none = maintenance.alarms();
    fill();

    List<Alarm> raised = maintenance.alarms();
    List<String> errors = maintenance.status(endpoint).errors();
    List<Alarm> disarmed = maintenance.disarm(raised.get(0));
    List<Alarm> again = maintenance.disarm(raised.get(0));

    Alarm alarm = new Alarm(member, AlarmType.NOSPACE);
    assertThat(none).isEmpty();
    assertThat(raised).containsExactly(alarm);
    assertThat(errors).singleElement().asString().contains("NOSPACE");
    assertThat(disarmed).containsExactly(alarm);
    assertThat(again).isEmpty();
    assertThat(maintenance.alarms()).isEmpty();
  }

  /** Writes until the store is full, then waits for the alarm, which some servers raise later. */
  private void fill() {
    await().until(() -> catchThrowableOfType(EtcdException.class, () -> put("a", 100_000)) != null);
    await().until(() -> !maintenance.alarms().isEmpty());
    assertThat(codeOf(() -> put("a", 1))).isEqualTo(Code.NO_SPACE);
  }

  @Test
  void allAlarmsAreDisarmed() {
    startSmall();
    fill();

    maintenance.alarms().forEach(maintenance::disarm);

    assertThat(maintenance.alarms()).isEmpty();
  }

  @Test
  void aMemberWithoutALeaderServesStatusHashAndDefragmentButNotMoveLeader() {
    start(3);
    put("a", 10);
    etcd.followers().forEach(EtcdMember::kill);
    EtcdMember alone =
        etcd.members().stream().filter(EtcdMember::isRunning).findAny().orElseThrow();
    await().until(() -> alone.status().getLeader() == 0);

    Endpoint endpoint = Endpoint.parse(alone.endpoint());
    MemberStatus status = maintenance.status(endpoint);
    KeyValueHash hash = maintenance.hashKv(endpoint, Revision.NONE);
    maintenance.defragment(endpoint);
    Code moving = codeOf(() -> maintenance.moveLeader(status.header().memberId()));

    assertThat(status.leader()).isEqualTo(MemberId.NONE);
    assertThat(status.errors()).isNotEmpty();
    assertThat(hash.header().memberId()).isEqualTo(MemberId.of(alone.id()));
    assertThat(moving).isEqualTo(Code.NO_LEADER);
  }

  private Revision put(String key, int size) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[size]))
            .build();
    return Blocking.await(
        Calls.over(connection)
            .call(PUT, request, answer -> Revision.of(answer.getHeader().getRevision())));
  }

  private void compact(Revision revision) {
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision.value()).setPhysical(true).build();
    Calls.over(connection)
        .with(CallSettings.DEFAULT.with(call -> call.idempotent(true)))
        .call(Rpcs.Kv.COMPACT, request, CompactionResponse::getHeader)
        .join();
  }

  private static Code codeOf(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run).code();
  }
}
