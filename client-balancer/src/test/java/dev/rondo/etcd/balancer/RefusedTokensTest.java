package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests which error a call reports if the server rejects its token in the first attempts, and the
 * deadline expires during a later attempt.
 */
@Timeout(60)
@Slow
class RefusedTokensTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * A number of rejections that uses up more than half of the timeout, since attempts are half a
   * second apart.
   */
  private static final int MANY = 4;

  @AutoClose private final ScriptedServer server = ScriptedServer.start();
  private final GrpcTuning.Builder tuning = GrpcTuning.builder();

  /**
   * Makes a call and returns its failure. The server rejects the token in the first {@code
   * refusals} attempts, and does not respond to the next attempt.
   */
  private <Q, R> EtcdException failure(Rpc<Q, R> rpc, Q request, int refusals) {
    server.on(
        rpc.method(),
        (received, call) -> {
          if (server.received(rpc.method()).size() <= refusals) {
            call.fail(GuardedServers.INVALID_TOKEN);
          }
        });
    try (Connection connection =
        Connection.builder()
            .endpoints(server.endpoint())
            .tokenFrom(() -> "expired")
            .calls(call -> call.timeout(TIMEOUT))
            .grpc(tuning.build())
            .build()) {
      connection.awaitReady(PATIENCE);
      var call = Calls.over(connection).call(rpc, request, response -> response);
      return catchThrowableOfType(EtcdException.class, () -> Blocking.await(call));
    }
  }

  @Test
  void aReadReportsAnInvalidTokenIfRejectionsUsedMostOfItsTimeout() {
    EtcdException failure = failure(GET, RangeRequest.getDefaultInstance(), MANY);

    assertThat(failure.code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
    assertThat(failure).hasMessageContaining("invalid auth token");
  }

  @Test
  void reportsAnInvalidTokenIfTheLastAttemptExpiresBeforeItIsSent() {
    tuning.interceptor(new TooLateAfterTwoAttempts());

    EtcdException failure = failure(GET, RangeRequest.getDefaultInstance(), MANY);

    assertThat(failure.code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
    assertThat(failure).hasMessageContaining("invalid auth token");
  }

  @Test
  void aReadReportsATimeoutIfItsTokenWasRejectedOnlyOnce() {
    EtcdException failure = failure(GET, RangeRequest.getDefaultInstance(), 1);

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
  }

  @Test
  void aWriteWithoutAResponseHasAnUnknownOutcomeAfterRefusalsToo() {
    EtcdException failure = failure(PUT, PutRequest.getDefaultInstance(), 2);

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
  }

  /** Lets the deadline of a read expire just before its third attempt starts. */
  private final class TooLateAfterTwoAttempts implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      boolean isLate = server.received(GET.method()).size() >= 2;
      return next.newCall(
          method, isLate ? options.withDeadlineAfter(0, TimeUnit.SECONDS) : options);
    }
  }
}
