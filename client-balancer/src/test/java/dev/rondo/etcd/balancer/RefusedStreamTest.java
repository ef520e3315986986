package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import io.grpc.Status;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests writes whose HTTP/2 stream the server refuses. Such a write is retried if, and only if, the
 * server is known not to have processed it.
 */
@Timeout(30)
class RefusedStreamTest {
  @ParameterizedTest
  @EnumSource(names = {"RESET", "GO_AWAY"})
  void aWriteThatTheServerDidNotProcessIsRepeated(RefusingServer.Refusal refusal) {
    try (var server = new RefusingServer(refusal, 3);
        var connection = Connection.builder().endpoints(server.endpoint()).build()) {
      put(Calls.over(connection));

      assertThat(server.requests()).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RESET", "GO_AWAY"})
  void aPinnedWriteThatTheServerDidNotProcessIsRetried(RefusingServer.Refusal refusal) {
    try (var server = new RefusingServer(refusal, 1);
        var connection = Connection.builder().endpoints(server.endpoint()).build()) {
      put(Calls.over(connection).at(Endpoint.parse(server.endpoint())));

      assertThat(server.requests()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CANCEL", "GO_AWAY_WITH_ERROR"})
  void aWriteThatMayHaveBeenProcessedIsNotRetried(RefusingServer.Refusal refusal) {
    try (var server = new RefusingServer(refusal, 1);
        var connection = Connection.builder().endpoints(server.endpoint()).build()) {
      assertThatThrownBy(() -> put(Calls.over(connection)))
          .isInstanceOf(OutcomeUnknownException.class);

      assertThat(server.requests()).isEqualTo(1);
    }
  }

  /**
   * If a member refuses a proxy's stream, the proxy may pass on the error text of its own gRPC
   * library. That text looks as if the client's stream had been refused.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM",
        "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR"
      })
  void aWriteIsNotRetriedIfOnlyTheServersErrorTextMentionsARefusedStream(String text) {
    try (var server = ScriptedServer.start();
        var connection = Connection.builder().endpoints(server.endpoint()).build()) {
      server.on(
          KVGrpc.getPutMethod(),
          (request, call) -> call.fail(Status.UNAVAILABLE.withDescription(text)));

      assertThatThrownBy(() -> put(Calls.over(connection)))
          .isInstanceOf(OutcomeUnknownException.class);

      assertThat(server.received(KVGrpc.getPutMethod())).hasSize(1);
    }
  }

  private static void put(Calls calls) {
    Blocking.await(calls.call(PUT, PutRequest.getDefaultInstance(), response -> response));
  }
}
