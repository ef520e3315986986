package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.balancer.ConnectionTest.connected;
import static dev.rondo.etcd.balancer.GuardedServers.PASSWORD;
import static dev.rondo.etcd.balancer.GuardedServers.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests members that return their status only to authenticated users, as new versions of etcd do.
 */
@Timeout(60)
@Slow
class GuardedStatusTest {
  private static final long CLUSTER = 0x1234;

  private final GuardedServers servers = new GuardedServers(3);
  private @Nullable Connection connection;

  @BeforeEach
  void answer() {
    for (int i = 0; i < 3; i++) {
      member(i, CLUSTER);
    }
  }

  @AfterEach
  void close() {
    if (connection != null) {
      connection.close();
    }
    servers.close();
  }

  /**
   * Scripts a member whose status reports the third member as the leader. The status requires a
   * token. Without a token, the client can learn only the cluster ID and the member ID, from the
   * header of a transaction response.
   */
  private void member(int index, long cluster) {
    ResponseHeader header =
        ResponseHeader.newBuilder().setClusterId(cluster).setMemberId(index + 1).build();
    servers
        .get(index)
        .on(
            MaintenanceGrpc.getStatusMethod(),
            (request, call) ->
                servers.guard(
                    call,
                    () ->
                        call.reply(
                            StatusResponse.newBuilder()
                                .setHeader(header)
                                .setRaftTerm(7)
                                .setLeader(3)
                                .build())));
    servers
        .get(index)
        .on(
            KVGrpc.getTxnMethod(),
            (request, call) -> call.reply(TxnResponse.newBuilder().setHeader(header).build()));
  }

  private Connection connect(int endpoints) {
    Connection made =
        Connection.builder()
            .endpoints(servers.urls())
            .user(USER, PASSWORD)
            .policy(PickPolicy.LEADER_FIRST)
            .build();
    connection = made;
    await().until(() -> connected(made) == endpoints);
    return made;
  }

  private static CompletableFuture<PutResponse> put(Connection connection) {
    return Calls.over(connection).call(PUT, PutRequest.getDefaultInstance(), answer -> answer);
  }

  private List<Integer> puts() {
    return servers.all().stream()
        .map(server -> server.received(KVGrpc.getPutMethod()).size())
        .toList();
  }

  private void awaitLeader(Connection connection) {
    await().until(() -> connection.endpoints().get(2).isLeader());
  }

  @Test
  void findsTheLeaderAfterTheFirstLogin() {
    Connection connection = connect(3);
    assertThat(connection.endpoints()).noneMatch(EndpointStatus::isLeader);
    Blocking.await(put(connection));
    awaitLeader(connection);
    int before = puts().get(2);

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(connection));
    }

    assertThat(puts().get(2)).isEqualTo(before + 6);
  }

  @Test
  void rejectsAMemberOfAnotherClusterBeforeAnyLogin() {
    servers.get(1).stop();
    Connection connection = connect(2);
    member(1, 0xabcd);

    servers.get(1).restart();

    await()
        .untilAsserted(
            () ->
                assertThat(connection.endpoints().get(1).lastFailure())
                    .map(EndpointFailure::code)
                    .contains(Code.CLUSTER_ID_MISMATCH));
  }

  @Test
  @Measured
  void learnsTheLeaderFromOtherMembersIfTheLeaderRejectsTheToken() {
    Connection connection = connect(3);
    servers
        .get(2)
        .on(
            MaintenanceGrpc.getStatusMethod(),
            (request, call) -> call.fail(GuardedServers.INVALID_TOKEN));
    Blocking.await(put(connection));

    awaitLeader(connection);

    assertThat(put(connection)).succeedsWithin(Timed.limit(Duration.ofSeconds(5)));
  }

  /** A lagging member does not respond to calls whose token it does not know yet. */
  @Test
  void aMemberThatAnswersOnlyProbesWithoutATokenStaysConnected() {
    ScriptedServer behind = servers.get(2);
    behind.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> {
          if (GuardedServers.token(call) == null) {
            call.fail(GuardedServers.USER_EMPTY);
          }
        });
    servers.all().forEach(server -> server.on(KVGrpc.getPutMethod(), (request, call) -> {}));
    Connection connection = connect(3);

    for (int i = 0; i < 3; i++) {
      var unused = put(connection);
    }

    await().until(() -> puts().stream().mapToInt(Integer::intValue).sum() == 3);
    await().during(Duration.ofSeconds(2)).until(() -> connected(connection) == 3);
  }
}
