package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests connections to members that return their status only to authenticated users. */
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
@Timeout(120)
class AuthEnabledMembersTest {
  private static final int WRITES = 30;

  private final EtcdBackend backend;
  private final Guarded guarded;
  private final EtcdCluster cluster;

  AuthEnabledMembersTest(SharedGuarded shared) {
    this.backend = shared.backend();
    this.guarded = shared.guarded();
    this.cluster = guarded.cluster;
  }

  record SharedGuarded(EtcdBackend backend, Guarded guarded) implements AutoCloseable {
    @Override
    public void close() {
      guarded.close();
    }

    @Override
    public String toString() {
      return backend.toString();
    }
  }

  static Stream<SharedGuarded> clusters() {
    return EtcdBackend.all().stream()
        .map(backend -> new SharedGuarded(backend, Guarded.start(backend.cluster().members(3))));
  }

  /** Returns whether members return their status, and thus the leader, only to administrators. */
  private static boolean isSecretive(EtcdVersion version) {
    return switch (version.minor()) {
      case 4 -> version.patch() >= 42;
      case 5 -> version.patch() >= 28 && version.patch() < 32;
      case 6 -> version.patch() < 12;
      default -> false;
    };
  }

  private ConnectionBuilder<Etcd> alice() {
    return guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD);
  }

  private Etcd rootWithLeaderFirst() {
    return guarded
        .client()
        .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
        .policy(PickPolicy.LEADER_FIRST)
        .build();
  }

  private static List<EndpointStatus> leaders(Connection connection) {
    return connection.endpoints().stream().filter(EndpointStatus::isLeader).toList();
  }

  /** A new token stays at the member that issued it for a moment. */
  private static void awaitWritableLeader(Etcd client) {
    await().until(() -> Calls.over(client.connection()).leader().isPresent());
  }

  private long served(Etcd client, EtcdMember member) {
    return Stream.generate(() -> client.kv().put("a/key", "value").header().memberId())
        .limit(WRITES)
        .filter(MemberId.of(member.id())::equals)
        .count();
  }

  @Test
  void writesOfAnAdministratorGoToTheLeader() {
    try (Etcd root = rootWithLeaderFirst()) {
      root.kv().put("a/key", "value"); // logs in
      awaitWritableLeader(root);

      assertThat(served(root, cluster.leader())).isEqualTo(WRITES);
    }
  }

  @Test
  void nonRootWritesGoToTheLeaderIfTheEtcdVersionRevealsTheLeader() {
    try (Etcd alice = alice().policy(PickPolicy.LEADER_FIRST).build()) {
      await().until(() -> AllConnected.of(alice.connection()));
      alice.kv().put("a/key", "value");
      if (isSecretive(backend.version())) {
        await().until(() -> served(alice, cluster.leader()) == WRITES / 3);
        return;
      }
      awaitWritableLeader(alice);

      assertThat(served(alice, cluster.leader())).isEqualTo(WRITES);
    }
  }

  @Test
  void memberIdsAreKnownBeforeTheFirstCall() {
    try (Etcd alice = alice().build()) {
      await().until(() -> AllConnected.of(alice.connection()));

      assertThat(alice.connection().endpoints())
          .extracting(status -> status.member().orElseThrow().value())
          .containsExactlyElementsOf(cluster.members().stream().map(EtcdMember::id).toList());
    }
  }

  @Test
  void rejectsAMemberOfAnotherCluster() {
    try (Guarded other = Guarded.start(backend);
        Etcd alice = alice().build()) {
      alice.kv().put("a/key", "value");

      alice
          .connection()
          .replaceEndpoints(List.of(cluster.endpoints().get(0), other.cluster.endpoints().get(0)));

      await()
          .untilAsserted(
              () ->
                  assertThat(alice.connection().endpoints().get(1).lastFailure())
                      .map(EndpointFailure::code)
                      .contains(Code.CLUSTER_ID_MISMATCH));
    }
  }

  @Test
  void anotherConnectionLogsInAsTheSameUser() {
    EtcdMember last = cluster.member(2);
    try (Etcd root = guarded.root();
        Connection other = root.connection().connectTo(List.of(last.endpoint()))) {
      MemberStatus status = MaintenanceClient.over(other).status(Endpoint.parse(last.endpoint()));

      assertThat(status.header().memberId()).isEqualTo(MemberId.of(last.id()));
    }
  }

  @Test
  void detectsALearnerAndSendsWritesOnlyToTheVoter() {
    try (Guarded one = Guarded.start(backend);
        Etcd root = one.root()) {
      String peerUrl = one.cluster.newPeerUrl();
      root.cluster().addLearner(URI.create(peerUrl));
      EtcdMember learner = one.cluster.join("learner", peerUrl);
      learner.awaitReady();
      try (Etcd alice = one.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD).build()) {
        await().until(() -> AllConnected.of(alice.connection()));

        assertThat(alice.connection().endpoints())
            .extracting(EndpointStatus::isLearner)
            .containsExactly(false, true);
        assertThat(served(alice, one.cluster.member(0))).isEqualTo(WRITES);
      }
    }
  }

  @Test
  void writesFollowTheNextLeader() {
    try (Etcd root = rootWithLeaderFirst()) {
      root.kv().put("a/key", "value");
      await().until(() -> leaders(root.connection()).size() == 1);
      EtcdMember old = cluster.leader();
      old.kill();
      cluster.awaitLeaderOtherThan(old);

      root.kv().with(call -> call.timeout(Duration.ofSeconds(10))).put("a/key", "value");
      await().untilAsserted(() -> assertThat(served(root, cluster.leader())).isEqualTo(WRITES));

      old.restart();
      cluster.awaitHealthy(PATIENCE);
    }
  }
}
