package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.MembershipEvent;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a cluster with a {@code CORRUPT} alarm. */
@Timeout(120)
class CorruptMemberTest {
  private static final String PRICE = "the price is 100";
  private static final String DAMAGED_PRICE = "the price is 900";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  /** Older versions do not name the damaged member in their alarm. */
  static List<EtcdBackend> namingTheMember() {
    return EtcdBackend.ofVersions("3.6 or newer", version -> version.isAtLeast(3, 6));
  }

  @ParameterizedTest
  @MethodSource("namingTheMember")
  void noReadReturnsTheDamagedValueOnceEtcdHasFoundIt(EtcdBackend backend) throws IOException {
    try (EtcdCluster cluster =
            backend.cluster().members(3).flag("--corrupt-check-time=1s").start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("price", PRICE);
      EtcdMember follower = cluster.followers().get(0);
      MemberId id = MemberId.of(follower.id());

      damage(follower);
      await().until(() -> !etcd.maintenance().alarms().isEmpty());
      await().until(() -> isReportedAsCorrupt(etcd, id));

      for (int i = 0; i < 150; i++) {
        assertThat(etcd.kv().get("price").orElseThrow().value().utf8()).isEqualTo(PRICE);
        assertThat(etcd.kv().get("price", get -> get.serializable()).orElseThrow().value().utf8())
            .isEqualTo(PRICE);
      }
      assertThat(log.text()).containsOnlyOnce("etcd has raised the CORRUPT alarm for member " + id);
      assertThat(etcd.maintenance().statusOfMember(id).header().memberId()).isEqualTo(id);
      try (WireMember direct = WireMember.of(follower.endpoint())) {
        assertThat(direct.kv().range(WireMember.get("price")).getKvs(0).getValue().toStringUtf8())
            .isEqualTo(DAMAGED_PRICE);
      }
    }
  }

  private static void damage(EtcdMember member) throws IOException {
    member.awaitApplied();
    member.stop();
    String store = Files.readString(member.storeFile(), ISO_8859_1);
    Files.writeString(member.storeFile(), store.replace(PRICE, DAMAGED_PRICE), ISO_8859_1);
    member.restart();
    member.awaitApplied();
  }

  /** Also makes a call, because an idle client checks the alarms only once a minute. */
  private static boolean isReportedAsCorrupt(Etcd etcd, MemberId member) {
    etcd.kv().get("a/key");
    return etcd.connection().members().stream()
        .anyMatch(
            known ->
                known.id().filter(member::equals).isPresent()
                    && known.verdict() == MemberVerdict.CORRUPT
                    && known.reason().contains("CORRUPT"));
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void readsAvoidTheMemberUntilItsAlarmIsDisarmed(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      MemberId corrupt = MemberId.of(cluster.followers().get(0).id());
      raiseAlarm(cluster, corrupt);
      var builder = Etcd.builder().endpoints(cluster.endpoints()).policy(PickPolicy.ROUND_ROBIN);

      try (Etcd etcd = builder.build()) {
        await().until(() -> isReportedAsCorrupt(etcd, corrupt));
        assertThat(membersThatServe(etcd)).doesNotContain(corrupt);

        etcd.maintenance().disarm(new Alarm(corrupt, AlarmType.CORRUPT));

        await().until(() -> membersThatServe(etcd).contains(corrupt));
      }
    }
  }

  @Test
  void moveLeaderWorksOnACorruptLeaderWithEveryPickPolicy() {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().members(3).start()) {
      for (PickPolicy policy : PickPolicy.values()) {
        MemberId corrupt = MemberId.of(cluster.awaitLeader().id());
        EtcdMember successor = cluster.followers().get(0);
        raiseAlarm(cluster, corrupt);
        try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).policy(policy).build()) {
          await().until(() -> isReportedAsCorrupt(etcd, corrupt));

          etcd.maintenance().moveLeader(MemberId.of(successor.id()));

          await(policy.name()).until(() -> cluster.awaitLeader().id() == successor.id());
          etcd.maintenance().disarm(new Alarm(corrupt, AlarmType.CORRUPT));
        }
      }
    }
  }

  @Test
  void replaceMovesTheLeadershipBeforeANewMemberCanCopyACorruptLeader() {
    try (EtcdCluster cluster = startThreeReplaceableMembers();
        Etcd etcd =
            Etcd.builder().endpoints(cluster.endpoints()).policy(PickPolicy.ROUND_ROBIN).build()) {
      MemberId corrupt = MemberId.of(cluster.leader().id());
      raiseAlarm(cluster, corrupt);
      await().until(() -> isReportedAsCorrupt(etcd, corrupt));

      assertThat(leaderWhenAMemberIsAdded(etcd, cluster, corrupt)).isNotEqualTo(corrupt);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void replaceMovesTheLeadershipEvenIfTheClientHasNotSeenTheAlarmYet(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).flag(Replacements.LAX).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId leader = MemberId.of(cluster.leader().id());
      MemberId accused = MemberId.of(cluster.followers().get(0).id());
      MemberId healthy = MemberId.of(cluster.followers().get(1).id());
      await().until(() -> AllConnected.of(etcd.connection()));
      raiseAlarm(cluster, accused);

      assertThat(leaderWhenAMemberIsAdded(etcd, cluster, leader)).isEqualTo(healthy);
    }
  }

  @Test
  void replaceRefusesToCopyTheLeaderIfAllOtherVotersHaveAnAlarm() {
    try (EtcdCluster cluster = startThreeReplaceableMembers();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId leader = MemberId.of(cluster.leader().id());
      cluster.followers().forEach(follower -> raiseAlarm(cluster, MemberId.of(follower.id())));

      assertThatThrownBy(() -> leaderWhenAMemberIsAdded(etcd, cluster, leader))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CORRUPT))
          .hasMessageContaining("all other voters have an alarm");
      assertThat(etcd.cluster().list()).hasSize(3);

      MemberId chosen = MemberId.of(cluster.followers().get(0).id());
      etcd.maintenance().moveLeader(chosen);
      assertThat(leaderWhenAMemberIsAdded(etcd, cluster, leader)).isEqualTo(chosen);
    }
  }

  @Test
  void replaceWaitsForAVoterWithoutAnAlarmThatDoesNotRespond() {
    try (EtcdCluster cluster =
            EtcdBackend.any().cluster().members(3).proxied().flag(Replacements.LAX).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId leader = MemberId.of(cluster.leader().id());
      EtcdMember healthy = cluster.followers().get(1);
      raiseAlarm(cluster, MemberId.of(cluster.followers().get(0).id()));
      healthy.proxy().refuse();
      URI peerUrl = URI.create(cluster.newPeerUrl());

      Replacements.awaitDelay(
          cluster,
          "no other voter without an alarm responds",
          listener -> etcd.cluster().replace(leader, peerUrl, PATIENCE, listener));

      assertThat(etcd.cluster().list()).hasSize(3);
      healthy.proxy().heal();
      assertThat(leaderWhenAMemberIsAdded(etcd, cluster, leader))
          .isEqualTo(MemberId.of(healthy.id()));
    }
  }

  /** The login of the replacement's own connection takes longer than its first status requests. */
  @Test
  @FullRun.Scenarios
  void replaceAddsNoMemberBeforeItKnowsTheLeader() {
    try (EtcdCluster cluster =
        EtcdBackend.ofVersion("3.6.8")
            .cluster()
            .members(3)
            .flag(Replacements.LAX)
            .flag("--bcrypt-cost=15")
            .start()) {
      MemberId corrupt = MemberId.of(cluster.leader().id());
      cluster.etcdctl("--command-timeout=60s", "user", "add", "root:secret");
      cluster.etcdctl("user", "grant-role", "root", "root");
      raiseAlarm(cluster, corrupt);
      cluster.etcdctl("auth", "enable");
      URI peerUrl = URI.create(cluster.newPeerUrl());
      try (Etcd etcd =
          Etcd.builder().endpoints(cluster.endpoints()).user("root", "secret").build()) {
        Replacements.interrupt(
            cluster,
            MemberAdded.class::isInstance,
            listener -> etcd.cluster().replace(corrupt, peerUrl, Duration.ofSeconds(90), listener));

        assertThat(etcd.maintenance().statusOfMember(corrupt).isLeader()).isFalse();
      }
    }
  }

  @Test
  void aResumedReplacementMovesTheLeadershipBeforeItAsksForTheNewServer() {
    try (EtcdCluster cluster = startThreeReplaceableMembers();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId corrupt = MemberId.of(cluster.leader().id());
      URI peerUrl = URI.create(cluster.newPeerUrl());
      etcd.cluster().addLearner(peerUrl);
      raiseAlarm(cluster, corrupt);

      Replacements.interrupt(
          cluster,
          MemberAdded.class::isInstance,
          listener -> etcd.cluster().replace(corrupt, peerUrl, PATIENCE, listener));

      assertThat(MemberId.of(cluster.awaitLeader().id())).isNotEqualTo(corrupt);
    }
  }

  /** This version shows its status only to administrators. */
  @Test
  @FullRun.Scenarios
  void replaceTellsAUserWhoMayNotReadTheAlarmsWhichRoleIsMissing() {
    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.6.8"));
        Etcd alice = guarded.alice()) {
      MemberId only = alice.cluster().list().get(0).id();
      URI peerUrl = URI.create(guarded.cluster.newPeerUrl());
      List<MembershipEvent> events = new ArrayList<>();

      assertThatThrownBy(() -> alice.cluster().replace(only, peerUrl, PATIENCE, events::add))
          .hasMessageContaining("needs the role root");

      assertThat(events).isEmpty();
    }
  }

  /** On etcd before 3.5.5, a member may not restart after a request for the alarm list. */
  @Test
  void replaceSendsNoRequestForTheAlarmList() {
    RequestCounter lists = RequestCounter.ofCalls(MaintenanceGrpc.getAlarmMethod());
    try (EtcdCluster cluster = EtcdBackend.any().cluster().flag(Replacements.LAX).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .grpc(GrpcTuning.builder().interceptor(lists).build())
                .build()) {
      leaderWhenAMemberIsAdded(etcd, cluster, MemberId.of(cluster.leader().id()));

      assertThat(lists.count()).isZero();
    }
  }

  @Test
  void replaceDoesNotCopyTheOnlyMemberUntilTheAlarmIsDisarmed() {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().flag(Replacements.LAX).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId only = MemberId.of(cluster.leader().id());
      raiseAlarm(cluster, only);

      assertThatThrownBy(() -> leaderWhenAMemberIsAdded(etcd, cluster, only))
          .hasMessageContaining("disarm the alarm and repeat the call");
      assertThat(etcd.cluster().list()).hasSize(1);

      etcd.maintenance().alarms().forEach(etcd.maintenance()::disarm);
      assertThat(leaderWhenAMemberIsAdded(etcd, cluster, only)).isEqualTo(only);
    }
  }

  /** Replaces a member, and returns the leader from which the new member copies its data. */
  private static MemberId leaderWhenAMemberIsAdded(
      Etcd etcd, EtcdCluster cluster, MemberId leaving) {
    List<MemberId> leaders = new ArrayList<>();
    Consumer<MembershipEvent> listener =
        event -> {
          if (event instanceof MemberAdded) {
            leaders.add(MemberId.of(cluster.awaitLeader().id()));
          }
        };
    etcd.cluster()
        .replace(
            leaving,
            URI.create(cluster.newPeerUrl()),
            PATIENCE,
            listener.andThen(Replacements.starting(cluster)));
    assertThat(leaders).hasSize(1);
    return leaders.get(0);
  }

  @Test
  @FullRun.Scenarios
  void anIsolatedMemberDoesNotKeepADisarmedAlarmAlive() {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().members(3).partitionable().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      MemberId corrupt = MemberId.of(cluster.followers().get(0).id());
      raiseAlarm(cluster, corrupt);
      await().until(() -> isReportedAsCorrupt(etcd, corrupt));
      cluster.followers().get(1).isolate();

      try (Etcd operator = Etcd.builder().endpoints(cluster.leader().endpoint()).build()) {
        operator.maintenance().disarm(new Alarm(corrupt, AlarmType.CORRUPT));
      }

      await().until(() -> etcd.maintenance().knownAlarms().isEmpty());
    }
  }

  private static EtcdCluster startThreeReplaceableMembers() {
    return EtcdBackend.any().cluster().members(3).flag(Replacements.LAX).start();
  }

  private static void raiseAlarm(EtcdCluster cluster, MemberId member) {
    try (WireMember leader = WireMember.of(cluster.leader().endpoint())) {
      var unused =
          leader
              .maintenance()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                      .setAlarm(dev.rondo.etcd.wire.AlarmType.CORRUPT)
                      .setMemberID(member.value())
                      .build());
    }
    cluster.members().forEach(EtcdMember::awaitApplied);
  }

  private static List<MemberId> membersThatServe(Etcd etcd) {
    return Stream.generate(() -> etcd.kv().getWithHeader("key").header().memberId())
        .limit(9)
        .toList();
  }

  /** This version shows its status only to administrators. */
  @Test
  @FullRun.Scenarios
  void aUserWhoMayNotReadTheAlarmsSendsNoFurtherRequestsAndLogsNothing() {
    RequestCounter statuses = RequestCounter.ofCalls(MaintenanceGrpc.getStatusMethod());
    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.6.8"));
        Etcd alice =
            guarded
                .client()
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .grpc(GrpcTuning.builder().interceptor(statuses).build())
                .build()) {
      alice.kv().get("a/key");
      await("the rejected requests without and with the token")
          .until(() -> AllConnected.of(alice.connection()) && statuses.count() >= 2);
      long before = statuses.count();

      await("two intervals of the alarm check")
          .during(Duration.ofSeconds(11))
          .pollInterval(Duration.ofMillis(500))
          .until(() -> alice.kv().get("a/key").isEmpty());

      assertThat(statuses.count()).isEqualTo(before);
      assertThat(log.text()).doesNotContain("alarm");
    }
  }

  @Test
  @FullRun.Scenarios
  void theAlarmIsKnownOnlyWhileTheUserHasThePermission() {
    try (EtcdCluster cluster = Guarded.unguarded(EtcdBackend.ofVersion("3.6.8").cluster())) {
      raiseAlarm(cluster, MemberId.of(cluster.leader().id()));
      Guarded guarded = Guarded.guard(cluster);
      try (Etcd root = guarded.root()) {
        root.auth().grantRole(Guarded.ALICE, "root");
      }
      try (Etcd root = guarded.root();
          Etcd alice = guarded.alice()) {
        alice.kv().get("a/key", get -> get.serializable());
        await().until(() -> !alice.maintenance().knownAlarms().isEmpty());

        root.auth().revokeRole(Guarded.ALICE, "root");

        await().until(() -> alice.maintenance().knownAlarms().isEmpty());

        root.auth().grantRole(Guarded.ALICE, "root");

        await("the check that follows a rejection after 30 s")
            .atMost(Duration.ofSeconds(60))
            .until(() -> !alice.maintenance().knownAlarms().isEmpty());
      }
    }
  }
}
