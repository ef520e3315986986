package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a connection to scripted servers without faults. */
@Timeout(30)
class ConnectionTest {
  static final Rpc<RangeRequest, RangeResponse> GET = Rpcs.Kv.GET;
  static final Rpc<RangeRequest, RangeResponse> LOCAL_GET = Rpcs.Kv.LOCAL_GET;
  static final Rpc<PutRequest, PutResponse> PUT = Rpcs.Kv.PUT;
  static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final List<ScriptedServer> servers =
      List.of(ScriptedServer.start(), ScriptedServer.start(), ScriptedServer.start());

  @AfterEach
  void stopServers() {
    servers.forEach(ScriptedServer::close);
  }

  private Connection connect() {
    return Connection.builder().endpoints(urls(servers)).build();
  }

  private static List<String> urls(List<ScriptedServer> servers) {
    return servers.stream().map(ScriptedServer::endpoint).toList();
  }

  private static RangeResponse get(Connection connection) {
    return Blocking.await(
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  @Test
  void roundRobinSpreadsCallsEvenlyOverAllEndpoints() {
    servers.forEach(
        server ->
            server.on(
                KVGrpc.getRangeMethod(),
                (request, call) -> call.reply(RangeResponse.getDefaultInstance())));
    try (Connection connection =
        Connection.builder().endpoints(urls(servers)).policy(PickPolicy.ROUND_ROBIN).build()) {
      awaitAllInUse(connection);

      IntStream.range(0, 300).forEach(i -> get(connection));

      assertThat(servers)
          .allSatisfy(server -> assertThat(server.received(KVGrpc.getRangeMethod())).hasSize(100));
    }
  }

  @Test
  void linearizableCallsRequireALeaderAndLocalOnesDoNot() {
    servers.forEach(
        server ->
            server.on(
                KVGrpc.getRangeMethod(),
                (request, call) -> call.reply(RangeResponse.getDefaultInstance())));
    try (Connection connection =
        Connection.builder().endpoints(servers.get(0).endpoint()).build()) {
      Calls calls = Calls.over(connection);

      Blocking.await(calls.call(GET, RangeRequest.getDefaultInstance(), response -> response));
      Blocking.await(
          calls.call(LOCAL_GET, RangeRequest.getDefaultInstance(), response -> response));

      assertThat(servers.get(0).calls(KVGrpc.getRangeMethod()))
          .extracting(call -> call.headers().get(HAS_LEADER))
          .containsExactly("true", null);
    }
  }

  @Test
  void callsOnAClosedConnectionFailWithClosed() {
    Connection connection = connect();
    connection.close();
    connection.close();

    assertThatThrownBy(() -> get(connection))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CLOSED))
        .hasMessage(
            "get: the client was closed. Keep it open for as long as the application uses etcd");
    assertThatThrownBy(() -> connection.awaitReady(Duration.ofSeconds(5)))
        .hasMessageContaining("the client was closed");
  }

  @Test
  void closeFailsCallsInFlight() {
    servers.forEach(server -> server.on(KVGrpc.getRangeMethod(), (request, call) -> {}));
    Connection connection = connect();
    CompletableFuture<RangeResponse> call =
        Calls.over(connection)
            .async()
            .call(GET, RangeRequest.getDefaultInstance(), response -> response);
    await().until(() -> servers.stream().anyMatch(server -> !server.calls().isEmpty()));

    connection.close();

    assertThatThrownBy(call::get).hasMessageContaining("the client was closed");
  }

  @Test
  void aGracefulCloseWaitsForCallsInFlight() {
    servers.forEach(server -> server.on(KVGrpc.getRangeMethod(), (request, call) -> {}));
    Connection connection = connect();
    CompletableFuture<RangeResponse> call =
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), response -> response);
    await().until(() -> servers.stream().anyMatch(server -> !server.calls().isEmpty()));

    CompletableFuture<Boolean> closing =
        CompletableFuture.supplyAsync(() -> connection.close(Duration.ofSeconds(20)));
    await().until(() -> isClosing(connection));
    servers.stream()
        .flatMap(server -> server.calls(KVGrpc.getRangeMethod()).stream())
        .forEach(waiting -> waiting.reply(RangeResponse.getDefaultInstance()));

    assertThat(closing.join()).isTrue();
    assertThat(call).isCompleted();
  }

  @Test
  void anInterruptedGracefulCloseThrowsAndStillFailsCallsInFlight() {
    servers.forEach(server -> server.on(KVGrpc.getRangeMethod(), (request, call) -> {}));
    Connection connection = connect();
    CompletableFuture<RangeResponse> call =
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), response -> response);
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> connection.close(Duration.ofSeconds(20)))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CANCELLED));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(call).failsWithin(PATIENCE);
  }

  @Test
  void awaitReadyAndCloseAcceptAHugeTimeout() {
    Duration longest = Duration.ofSeconds(Long.MAX_VALUE);
    Connection connection = connect();

    connection.awaitReady(longest);

    assertThat(connection.close(longest)).isTrue();
  }

  private static boolean isClosing(Connection connection) {
    try {
      Calls.over(connection)
          .call(GET, RangeRequest.getDefaultInstance(), response -> response)
          .getNow(null);
      return false;
    } catch (java.util.concurrent.CompletionException e) {
      return true;
    }
  }

  @Test
  void cancellingTheFutureReachesTheServer() {
    servers.forEach(server -> server.on(KVGrpc.getRangeMethod(), (request, call) -> {}));
    try (Connection connection = connect()) {
      CompletableFuture<RangeResponse> call =
          Calls.over(connection)
              .async()
              .call(GET, RangeRequest.getDefaultInstance(), response -> response);
      await().until(() -> servers.stream().anyMatch(server -> !server.calls().isEmpty()));

      call.cancel(true);

      await().until(() -> servers.stream().mapToLong(ScriptedServer::cancelledCalls).sum() == 1);
    }
  }

  @Test
  void interruptingTheCallerReachesTheServer() throws InterruptedException {
    servers.forEach(server -> server.on(KVGrpc.getRangeMethod(), (request, call) -> {}));
    try (Connection connection = connect()) {
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      Thread caller =
          new Thread(
              () -> {
                try {
                  get(connection);
                } catch (EtcdException e) {
                  assertThat(Thread.currentThread().isInterrupted()).isTrue();
                  thrown.complete(e);
                }
              });
      caller.start();
      await().until(() -> servers.stream().anyMatch(server -> !server.calls().isEmpty()));

      caller.interrupt();

      assertThat(thrown.join())
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CANCELLED));
      caller.join();
      await().until(() -> servers.stream().mapToLong(ScriptedServer::cancelledCalls).sum() == 1);
    }
  }

  @Test
  void anAnswerThatIsTooLargeIsRefusedWithATypedError() {
    servers
        .get(0)
        .on(
            KVGrpc.getRangeMethod(),
            (request, call) ->
                call.reply(
                    RangeResponse.newBuilder()
                        .addKvs(
                            KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[2_000])))
                        .build()));
    try (Connection connection =
        Connection.builder().endpoints(servers.get(0).endpoint()).maxResponseBytes(1_000).build()) {
      assertThatThrownBy(() -> get(connection))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.RESPONSE_TOO_LARGE))
          .hasMessageContaining("exceeds maximum size");
    }
    assertThatThrownBy(() -> Connection.builder().maxResponseBytes(0))
        .hasMessage("maxResponseBytes must be at least 1, but was 0");
  }

  @Test
  void aBlockingCallInsideACallbackWorks() {
    servers.forEach(
        server ->
            server.on(
                KVGrpc.getRangeMethod(),
                (request, call) -> call.reply(RangeResponse.getDefaultInstance())));
    try (Connection connection = connect()) {
      CompletableFuture<RangeResponse> second =
          Calls.over(connection)
              .async()
              .call(GET, RangeRequest.getDefaultInstance(), response -> response)
              .thenApply(first -> get(connection));

      assertThat(second).succeedsWithin(PATIENCE);
    }
  }

  @Test
  void aFailedBlockingCallHasTheCallersStackTrace() {
    try (Connection connection = connect()) {
      assertThatThrownBy(() -> get(connection))
          .isInstanceOfSatisfying(
              EtcdException.class,
              e -> {
                assertThat(e.code()).isEqualTo(Code.UNIMPLEMENTED);
                assertThat(e.getStackTrace()[0].getMethodName()).isEqualTo("get");
              });
    }
  }

  static long connected(Connection connection) {
    return connection.endpoints().stream()
        .filter(status -> status.state() == EndpointStatus.State.CONNECTED)
        .count();
  }

  /**
   * Waits until calls can be routed to every endpoint. An endpoint's status says {@code CONNECTED}
   * slightly before that is possible.
   */
  static void awaitAllInUse(Connection connection) {
    await().until(() -> connected(connection) == connection.endpoints().size());
    for (EndpointStatus status : connection.endpoints()) {
      awaitFailureAt(connection, status.endpoint(), "no script");
    }
  }

  /**
   * Waits until calls are no longer routed to a server. The endpoint's status reports the failure
   * slightly before routing changes.
   */
  static void awaitOutOfUse(Connection connection, ScriptedServer server, String reason) {
    awaitFailureAt(connection, Endpoint.parse(server.endpoint()), reason);
  }

  private static void awaitFailureAt(Connection connection, Endpoint endpoint, String text) {
    Calls pinned = Calls.over(connection).at(endpoint);
    await().untilAsserted(() -> assertThatThrownBy(() -> hash(pinned)).hasMessageContaining(text));
  }

  private static void hash(Calls calls) {
    Blocking.await(
        calls.call(
            Rpcs.Maintenance.HASH_KV, HashKVRequest.getDefaultInstance(), response -> response));
  }
}
