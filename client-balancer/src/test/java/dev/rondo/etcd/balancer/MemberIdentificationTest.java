package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.LOCAL_GET;
import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitOutOfUse;
import static dev.rondo.etcd.balancer.ConnectionTest.connected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a connection uses the members' status responses to identify their cluster, the learners
 * and the leader.
 */
@Timeout(60)
@Slow
class MemberIdentificationTest {
  private static final long CLUSTER = 0x1234;

  private final List<ScriptedServer> servers =
      IntStream.range(0, 3).mapToObj(i -> ScriptedServer.start()).toList();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private @Nullable Connection connection;

  @BeforeEach
  void answer() {
    for (int i = 0; i < 3; i++) {
      member(i, CLUSTER, 7, 1, false);
      ScriptedServer server = servers.get(i);
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.reply(RangeResponse.newBuilder().setHeader(header(7)).build()));
      server.on(
          KVGrpc.getPutMethod(),
          (request, call) -> call.reply(PutResponse.newBuilder().setHeader(header(7)).build()));
    }
  }

  @AfterEach
  void close() {
    if (connection != null) {
      connection.close();
    }
    servers.forEach(ScriptedServer::close);
  }

  private static ResponseHeader header(long term) {
    return ResponseHeader.newBuilder().setRaftTerm(term).build();
  }

  /** Sets the status that member {@code index + 1} returns from now on. */
  private void member(int index, long cluster, long term, long leader, boolean isLearner) {
    StatusResponse status =
        StatusResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(cluster).setMemberId(index + 1))
            .setRaftTerm(term)
            .setLeader(leader)
            .setIsLearner(isLearner)
            .build();
    servers.get(index).on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
  }

  /**
   * Makes a server leave quorum probes unanswered, like a member that has lost its leader. A
   * response would tell the client that the leader is alive.
   */
  private static void ignoreQuorumProbes(ScriptedServer server) {
    server.scriptQuorumProbes();
    server.on(
        KVGrpc.getRangeMethod(),
        (request, call) -> {
          if (!request.getCountOnly()) {
            call.reply(RangeResponse.newBuilder().setHeader(header(7)).build());
          }
        });
  }

  private Calls connect(PickPolicy policy) {
    Calls calls = startToConnect(policy);
    awaitAllInUse(connection);
    return calls;
  }

  private Calls startToConnect(PickPolicy policy) {
    Connection made =
        Connection.builder()
            .endpoints(servers.stream().map(ScriptedServer::endpoint).toList())
            .policy(policy)
            .listener(events::add)
            .build();
    connection = made;
    return Calls.over(made);
  }

  private static CompletableFuture<PutResponse> put(Calls calls) {
    return calls.call(PUT, PutRequest.getDefaultInstance(), answer -> answer);
  }

  private static void get(Calls calls, Rpc<RangeRequest, RangeResponse> rpc) {
    Blocking.await(calls.call(rpc, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  private List<Integer> puts() {
    return servers.stream().map(server -> server.received(KVGrpc.getPutMethod()).size()).toList();
  }

  private List<Integer> gets() {
    return servers.stream().map(server -> server.received(KVGrpc.getRangeMethod()).size()).toList();
  }

  @Test
  void aReplacementMemberOnTheSameConnectionIsNotMistakenForALoadBalancer() {
    Calls calls = connect(PickPolicy.LEADER_FOR_WRITES);
    ResponseHeader successor =
        ResponseHeader.newBuilder().setClusterId(CLUSTER).setMemberId(9).build();
    var status =
        StatusResponse.newBuilder().setHeader(successor).setRaftTerm(8).setLeader(9).build();
    var list = MemberListResponse.newBuilder().setHeader(successor);
    List.of(2, 3, 9).forEach(id -> list.addMembersBuilder().setID(id));
    ScriptedServer proxy = servers.get(0);
    proxy.on(ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(list.build()));
    proxy.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    proxy.on(
        KVGrpc.getPutMethod(),
        (request, call) -> call.reply(PutResponse.newBuilder().setHeader(successor).build()));

    Blocking.await(put(calls));

    Connection made = Objects.requireNonNull(connection);
    await()
        .untilAsserted(() -> assertThat(made.endpoints().get(0).member()).contains(MemberId.of(9)));
  }

  @Test
  void aMemberOfAnotherClusterGetsNoCalls() {
    servers.get(2).stop();
    Connection made =
        Connection.builder()
            .endpoints(servers.stream().map(ScriptedServer::endpoint).toList())
            .policy(PickPolicy.ROUND_ROBIN)
            .listener(events::add)
            .build();
    connection = made;
    await().until(() -> connected(made) == 2);
    member(2, 0xabcd, 7, 3, false);

    servers.get(2).restart();

    await()
        .untilAsserted(
            () ->
                assertThat(made.endpoints().get(2).lastFailure())
                    .get()
                    .satisfies(
                        failure -> {
                          assertThat(failure.code()).isEqualTo(Code.CLUSTER_ID_MISMATCH);
                          assertThat(failure.reason())
                              .isEqualTo(
                                  "etcdserver: cluster ID mismatch (a member of cluster abcd answers"
                                      + " there, but the other endpoints lead to a different"
                                      + " cluster; check where the endpoints lead)");
                        }));
    for (int i = 0; i < 6; i++) {
      Blocking.await(put(Calls.over(made)));
    }
    assertThat(puts()).containsExactly(3, 3, 0);
  }

  @Test
  void usesTheFirstMemberWithoutWaitingForUnresponsiveEndpointsToFail() {
    servers.subList(1, 3).forEach(server -> server.proxy().blackhole());

    Blocking.await(put(startToConnect(PickPolicy.ROUND_ROBIN)));

    assertThat(connection.endpoints()).allMatch(status -> status.lastFailure().isEmpty());
  }

  @Test
  void aTieBetweenTwoClustersIsResolvedWhenAThirdMemberBecomesReachable() {
    member(0, 0xabcd, 7, 1, false);
    servers.get(2).stop();
    CompletableFuture<PutResponse> write = put(startToConnect(PickPolicy.ROUND_ROBIN));
    assertThat(awaitRefusal(1).reason()).contains("no cluster has more members");

    servers.get(2).restart();

    Blocking.await(write);
    await().until(() -> connected(connection) == 2);
    assertThat(puts().get(0)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcdserver: request timed out", "no healthy upstream"})
  void aServerThatReportsAnotherClusterOnlyLaterIsDisconnected(String firstRefusal) {
    servers
        .get(2)
        .on(
            MaintenanceGrpc.getStatusMethod(),
            (request, call) -> {
              member(2, 0xabcd, 7, 3, false);
              call.fail(io.grpc.Status.UNAVAILABLE.withDescription(firstRefusal));
            });
    Calls calls = startToConnect(PickPolicy.ROUND_ROBIN);

    awaitRefusal(2);
    awaitOutOfUse(connection, servers.get(2), "cluster ID mismatch");

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
    }
    assertThat(puts().get(2)).isZero();
  }

  @Test
  void writesWaitWhileTheLeaderIsSuspectAndThenGoToTheNextOne() {
    Calls calls = connect(PickPolicy.LEADER_FOR_WRITES);
    ScriptedServer leader = servers.get(0);
    servers.forEach(MemberIdentificationTest::ignoreQuorumProbes);
    leader.proxy().blackhole();
    CompletableFuture<PutResponse> inFlight = put(calls);
    Endpoint suspect = Endpoint.parse(leader.endpoint());
    // One of these reads goes to the leader, and fails over once the leader's verdict is SILENT.
    servers.forEach(each -> get(calls, LOCAL_GET));
    await()
        .until(
            () -> events.contains(new ConnectionEvent.Rotated("get", suspect, Code.UNAVAILABLE)));

    CompletableFuture<PutResponse> waiting = put(calls);
    member(1, CLUSTER, 8, 2, false);
    member(2, CLUSTER, 8, 2, false);

    Blocking.await(waiting);
    assertThatThrownBy(() -> Blocking.await(inFlight)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(puts()).containsExactly(0, 1, 0);
  }

  @Test
  void anotherMemberMayLeadInTheSameTermAfterARestore() {
    Calls calls = connect(PickPolicy.LEADER_FOR_WRITES);
    servers.forEach(ScriptedServer::stop);
    await().until(() -> connected(connection) == 0);

    for (int i = 0; i < 3; i++) {
      member(i, CLUSTER, 7, 2, false);
      servers.get(i).restart();
    }
    awaitAllInUse(connection);

    Blocking.await(put(calls));
    assertThat(puts()).containsExactly(0, 1, 0);
  }

  private void restartAs(int index, long cluster) {
    member(index, cluster, 2, 2, false);
    servers.get(index).restart();
  }

  private EndpointFailure awaitRefusal(int index) {
    await()
        .until(
            () ->
                connection
                    .endpoints()
                    .get(index)
                    .lastFailure()
                    .filter(failure -> failure.code() == Code.CLUSTER_ID_MISMATCH)
                    .isPresent());
    return connection.endpoints().get(index).lastFailure().orElseThrow();
  }

  @Test
  void acceptsANewClusterIdOnceAllEndpointsReportIt() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    servers.forEach(ScriptedServer::stop);

    restartAs(0, 0xabcd);
    restartAs(1, 0xabcd);
    assertThat(awaitRefusal(0).reason())
        .contains(
            "a member of cluster abcd answers there,"
                + " but this endpoint used to lead to cluster 1234")
        .contains(servers.get(2).endpoint());
    awaitRefusal(1);
    assertThat(connected(connection)).isZero();
    restartAs(2, 0xabcd);

    awaitAllInUse(connection);
    await()
        .untilAsserted(
            () -> assertThat(events).contains(new ConnectionEvent.ClusterChanged(CLUSTER, 0xabcd)));
    Blocking.await(put(calls));
    assertThat(puts()).as("the leader of the new term, which is lower").containsExactly(0, 1, 0);
  }

  @Test
  void rejectsAllEndpointsIfTheyReportDifferentNewClusterIds() {
    connect(PickPolicy.ROUND_ROBIN);
    servers.forEach(ScriptedServer::stop);

    restartAs(0, 0xabcd);
    restartAs(1, 0xabcd);
    restartAs(2, 0xef);

    for (int i = 0; i < 3; i++) {
      awaitRefusal(i);
    }
    assertThat(connected(connection)).isZero();
    restartAs(2, CLUSTER);
    await().until(() -> connected(connection) == 1);
  }

  @Test
  void leaderFirstFindsTheLeaderAfterTheRaftTermIsReset() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    servers.forEach(ScriptedServer::stop);

    for (int i = 0; i < 3; i++) {
      restartAs(i, CLUSTER);
    }
    awaitAllInUse(connection);

    Blocking.await(put(calls));
    assertThat(puts()).containsExactly(0, 1, 0);
  }

  @Test
  void replacingAllEndpointsAllowsASwitchToAnotherCluster() {
    member(2, 0xabcd, 7, 3, false);
    Connection made =
        Connection.builder().endpoints(servers.get(0).endpoint()).listener(events::add).build();
    connection = made;
    Blocking.await(put(Calls.over(made)));

    made.replaceEndpoints(List.of(servers.get(2).endpoint()));
    await().until(() -> made.endpoints().get(0).endpoint().port() == servers.get(2).port());
    awaitAllInUse(made);
    Blocking.await(put(Calls.over(made)));

    assertThat(puts()).containsExactly(1, 0, 1);
  }

  @Test
  void aLearnerGetsSerializableReadsButNoWrites() {
    member(2, CLUSTER, 7, 1, true);
    Calls calls = connect(PickPolicy.ROUND_ROBIN);

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
      get(calls, LOCAL_GET);
    }

    assertThat(puts()).containsExactly(3, 3, 0);
    assertThat(gets()).containsExactly(2, 2, 2);
    assertThat(connection.endpoints())
        .extracting(EndpointStatus::isLearner)
        .containsExactly(false, false, true);
  }

  @Test
  void aPromotedLearnerGetsItsShareOfWrites() {
    member(2, CLUSTER, 7, 1, true);
    Calls calls = connect(PickPolicy.ROUND_ROBIN);

    member(2, CLUSTER, 7, 1, false);

    await().until(() -> connection.endpoints().stream().noneMatch(EndpointStatus::isLearner));
    await("calls go there, a moment after the status says so")
        .until(() -> put(calls).thenApply(response -> puts().get(2) > 0).join());
    List<Integer> before = puts();
    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
    }
    assertThat(puts()).isEqualTo(before.stream().map(count -> count + 2).toList());
  }

  @Test
  void leaderFirstSendsWritesAndLinearizableReadsToTheLeader() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
      get(calls, LOCAL_GET);
    }
    get(calls, GET);

    assertThat(puts()).containsExactly(6, 0, 0);
    assertThat(gets()).containsExactly(3, 2, 2);
    assertThat(connection.endpoints())
        .extracting(EndpointStatus::isLeader)
        .containsExactly(true, false, false);
    assertThat(connection.endpoints().get(0).member()).isEqualTo(Optional.of(MemberId.of(1)));
  }

  @Test
  void leaderFirstFindsTheNewLeaderWhenAResponseHasAHigherTerm() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    for (int i = 0; i < 3; i++) {
      member(i, CLUSTER, 8, 2, false);
    }
    servers
        .get(0)
        .on(
            KVGrpc.getPutMethod(),
            (request, call) -> call.reply(PutResponse.newBuilder().setHeader(header(8)).build()));

    Blocking.await(put(calls));

    await().until(() -> connection.endpoints().get(1).isLeader());
    var next = Optional.of(connection.endpoints().get(1).endpoint());
    await("writes go there, a moment later")
        .until(() -> calls.leader().map(MemberKey::endpoint).equals(next));
    Blocking.await(put(calls));
    assertThat(puts()).containsExactly(1, 1, 0);
    await()
        .untilAsserted(
            () -> assertThat(events).contains(new ConnectionEvent.LeaderSeen(MemberId.of(2), 8)));
  }

  @Test
  @Measured
  void leaderFirstHoldsWritesUntilANewLeaderIsReported() {
    servers.forEach(MemberIdentificationTest::ignoreQuorumProbes);
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    servers.get(0).stop();
    await().until(() -> connected(connection) == 2);

    CompletableFuture<PutResponse> write = put(calls);
    // Wait until the client has asked for the new leader several times.
    servers.get(1).awaitReceived(MaintenanceGrpc.getStatusMethod(), 8);
    assertThat(write).isNotDone();
    assertThat(puts()).containsExactly(0, 0, 0);
    member(1, CLUSTER, 8, 3, false);
    member(2, CLUSTER, 8, 3, false);

    assertThat(write).succeedsWithin(Timed.limit(Duration.ofSeconds(5)));
    assertThat(puts()).containsExactly(0, 0, 1);
  }

  /**
   * Since etcd 3.6, these rejections have a different gRPC status than the errors of a cluster
   * without a leader. They still do not prove that there is a leader, because the member sends them
   * without contacting the other members.
   */
  @ParameterizedTest
  @CsvSource({"true, rpc not supported for learner", "false, not capable"})
  @Measured
  void aMemberThatRefusesReadsDoesNotProveThatTheLeaderIsAlive(boolean isLearner, String refusal) {
    member(2, CLUSTER, 7, 1, isLearner);
    Calls calls = connect(PickPolicy.LEADER_FOR_WRITES);
    servers.forEach(ScriptedServer::scriptQuorumProbes);
    servers.get(1).on(KVGrpc.getRangeMethod(), (request, call) -> {}); // no quorum
    servers
        .get(2)
        .on(
            KVGrpc.getRangeMethod(),
            (request, call) ->
                call.fail(
                    io.grpc.Status.FAILED_PRECONDITION.withDescription("etcdserver: " + refusal)));
    servers.get(0).stop();
    await().until(() -> connected(connection) == 2);

    CompletableFuture<RangeResponse> read =
        calls.call(GET, RangeRequest.getDefaultInstance(), answer -> answer);
    CompletableFuture<PutResponse> write = put(calls);
    // Wait for the read, and for the quorum probes that the overdue read triggers.
    servers.get(1).awaitReceived(KVGrpc.getRangeMethod(), 3);
    servers.get(1).awaitReceived(MaintenanceGrpc.getStatusMethod(), 30);
    assertThat(write).isNotDone();
    assertThat(read).isNotDone();
    member(1, CLUSTER, 8, 2, false);

    assertThat(write).succeedsWithin(Timed.limit(Duration.ofSeconds(5)));
    assertThat(puts()).containsExactly(0, 1, 0);
  }

  @Test
  @Measured
  void leaderFirstFailsOverFromAFormerLeaderThatReportsNoLeader() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    member(0, CLUSTER, 7, 0, false); // disconnected from the other members, but not from the client
    member(1, CLUSTER, 8, 2, false);
    member(2, CLUSTER, 8, 2, false);
    servers
        .get(0)
        .on(
            KVGrpc.getPutMethod(),
            (request, call) ->
                call.fail(io.grpc.Status.UNAVAILABLE.withDescription("etcdserver: no leader")));

    assertThat(put(calls)).succeedsWithin(Timed.limit(Duration.ofSeconds(5)));
    assertThat(puts().subList(1, 3)).containsExactly(1, 0);
    assertThat(connection.endpoints().get(1).isLeader()).isTrue();
  }

  @Test
  void aCallThatExpiresBeforeItIsSentReportsATimeoutNotAMissingLeader() {
    ClientInterceptor noTimeForPuts =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            boolean isPut = "Put".equals(method.getBareMethodName());
            return next.newCall(
                method, isPut ? options.withDeadlineAfter(0, TimeUnit.SECONDS) : options);
          }
        };
    connection =
        Connection.builder()
            .endpoints(servers.get(0).endpoint())
            .grpc(GrpcTuning.builder().interceptor(noTimeForPuts).build())
            .build();
    awaitAllInUse(connection);
    Calls calls = Calls.over(connection);

    assertThatThrownBy(() -> Blocking.await(put(calls)))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.DEADLINE_EXCEEDED))
        .hasMessageContaining("the request could not be sent within");
  }

  @Test
  void leaderFirstFailsWithNoLeaderIfNoMemberReportsALeader() {
    for (int i = 0; i < 3; i++) {
      member(i, CLUSTER, 7, 0, false);
    }
    Calls calls = connect(PickPolicy.LEADER_FIRST);
    Calls hasty = calls.with(calls.settings().with(call -> call.timeout(Duration.ofMillis(300))));

    assertThatThrownBy(() -> Blocking.await(put(hasty)))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.NO_LEADER))
        .hasMessageContaining("no member reported a leader within 300 ms");
  }

  @Test
  void aRejectionByAnUnrecognizedLearnerDoesNotCountAsAnAttempt() {
    servers
        .get(2)
        .on(
            KVGrpc.getPutMethod(),
            (request, call) ->
                call.fail(
                    io.grpc.Status.UNAVAILABLE.withDescription(
                        "etcdserver: rpc not supported for learner")));
    servers
        .get(2)
        .on(
            MaintenanceGrpc.getStatusMethod(),
            (request, call) -> call.fail(io.grpc.Status.UNIMPLEMENTED));
    Calls calls = connect(PickPolicy.ROUND_ROBIN);

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
    }

    assertThat(puts().get(2)).isEqualTo(2);
    await().until(() -> events.stream().anyMatch(ConnectionEvent.Retried.class::isInstance));
    assertThat(events)
        .filteredOn(ConnectionEvent.Retried.class::isInstance)
        .map(event -> ((ConnectionEvent.Retried) event).attempt())
        .containsOnly(1);
  }

  @Test
  void leaderFirstWritesThroughAFollowerIfOnlyTheClientCannotReachTheLeader() {
    Calls calls = connect(PickPolicy.LEADER_FIRST);

    servers.get(0).stop();

    Blocking.await(put(calls));
    assertThat(puts().subList(1, 3)).containsAnyOf(1).containsAnyOf(0);
  }

  @Test
  void leaderFirstUsesRoundRobinIfServersDoNotImplementStatus() {
    for (ScriptedServer server : servers) {
      server.on(
          MaintenanceGrpc.getStatusMethod(),
          (request, call) -> call.fail(io.grpc.Status.UNIMPLEMENTED));
    }
    Calls calls = connect(PickPolicy.LEADER_FIRST);

    for (int i = 0; i < 6; i++) {
      Blocking.await(put(calls));
    }

    assertThat(puts()).containsExactly(2, 2, 2);
  }

  @Test
  void leastBusySpreadsTheLoadAndAvoidsASlowMember() {
    servers.get(1).on(KVGrpc.getPutMethod(), (request, call) -> {}); // no response
    Calls calls = connect(PickPolicy.LEAST_BUSY);

    for (int i = 0; i < 60; i++) {
      var unused = put(calls);
    }
    await().until(() -> puts().stream().mapToInt(Integer::intValue).sum() == 60);
    for (int i = 0; i < 40; i++) {
      Blocking.await(put(calls.with(calls.settings().with(call -> call.idempotent(true)))));
    }

    // the second server is only picked if it has no more calls in flight than the other candidate
    assertThat(puts().get(1)).isLessThan(34);
    assertThat(puts().get(0)).isPositive();
    assertThat(puts().get(2)).isPositive();
    assertThat(connection.endpoints().get(1).inFlight()).isEqualTo(puts().get(1));
  }
}
