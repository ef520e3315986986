package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a member that is isolated from its peers but still reachable for the client. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(180)
class IsolationTest {
  private static final int CALLS = 60;

  /** With this, an isolated leader still leads when the first probe of its quorum times out. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

  @Parameter EtcdBackend backend;

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @Test
  @Measured
  void callsThatNeedTheQuorumGoOnElsewhereAndLocalReadsAreServed() {
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start();
        Connection reader = inTurn(cluster.endpoints());
        Connection writer = inTurn(cluster.endpoints()); // one refusal is enough for a client
        Connection local = inTurn(List.of(cluster.followers().get(0).endpoint()))) {
      EtcdMember follower = cluster.followers().get(0);

      follower.isolate();
      await().until(() -> follower.status().getLeader() == 0);
      events.clear();
      Set<MemberId> served = new HashSet<>();
      for (int i = 0; i < CALLS; i++) {
        served.add(KvClient.over(reader).get(KeyRange.key("a")).header().memberId());
        served.add(KvClient.over(writer).put("a", "b").header().memberId());
      }
      RangeResult stale = KvClient.over(local).get(KeyRange.key("a"), get -> get.serializable());

      MemberId isolated = MemberId.of(follower.id());
      assertThat(served).hasSize(2).doesNotContain(isolated);
      assertThat(stale.header().memberId()).isEqualTo(isolated);
      Endpoint endpoint = Endpoint.parse(follower.endpoint());
      await()
          .untilAsserted(
              () ->
                  assertThat(events)
                      .contains(
                          new ConnectionEvent.Rotated("get", endpoint, Code.NO_LEADER),
                          new ConnectionEvent.Rotated("put", endpoint, Code.NO_LEADER)));
      Timed.check(
          () -> assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance));
    }
  }

  private Connection inTurn(List<String> endpoints) {
    Connection connection =
        Connection.builder()
            .endpoints(endpoints)
            .policy(PickPolicy.ROUND_ROBIN)
            .listener(events::add)
            .build();
    await().until(() -> AllConnected.of(connection));
    return connection;
  }

  @Test
  @Measured
  void aLeaderWithoutPeersGetsNoNewWritesAndThoseThatItHasEndEarly() {
    assertThatWritesAvoidAnIsolatedLeader(GrpcTuning.builder().build());
  }

  @Test
  @Measured
  void writesStayHeldIfTheLeaderReportsTheTimeoutOfItsProbe() {
    assertThatWritesAvoidAnIsolatedLeader(
        GrpcTuning.builder().interceptor(new ServerTimeouts()).build());
  }

  private void assertThatWritesAvoidAnIsolatedLeader(GrpcTuning tuning) {
    try (EtcdCluster cluster =
            backend.cluster().members(3).partitionable().electionTimeout(ELECTION_TIMEOUT).start();
        Connection connection =
            Connection.builder().endpoints(cluster.endpoints()).grpc(tuning).build()) {
      Calls calls = Calls.over(connection);
      AsyncKvClient kv = KvClient.over(connection).async();
      await().until(() -> AllConnected.of(connection));
      EtcdMember leader = cluster.awaitLeader();
      await().until(() -> calls.leader().isPresent());

      leader.isolate();
      var taken = kv.put("taken", "value");
      await().until(() -> calls.leader().isEmpty()); // no endpoint gets writes
      var held = kv.put("held", "value");
      boolean wasLeading = leader.status().getLeader() == leader.id();

      assertThat(CompletableFuture.allOf(taken, held).exceptionally(failure -> null))
          .succeedsWithin(PATIENCE);
      Timed.check(
          () -> {
            assertThat(wasLeading).as("the old leader would have taken the write").isTrue();
            assertThat(held).isCompleted();
            assertThatThrownBy(taken::join)
                .cause()
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the member has no quorum");
          });
    }
  }

  @Test
  void aReadSucceedsOnceTheEndpointsLeadAwayFromTheMember() {
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start();
        Connection connection =
            Connection.builder().endpoints(cluster.member(0).endpoint()).build()) {
      KvClient kv = KvClient.over(connection);
      EtcdMember isolated = cluster.member(0);
      MemberId id = MemberId.of(isolated.id());
      assertThat(kv.get(KeyRange.key("a")).header().memberId()).isEqualTo(id);
      isolated.isolate();
      await().until(() -> isolated.status().getLeader() == 0);

      connection.replaceEndpoints(
          List.of(cluster.member(1).endpoint(), cluster.member(2).endpoint()));

      assertThat(kv.get(KeyRange.key("a")).header().memberId()).isNotEqualTo(id);
    }
  }
}
