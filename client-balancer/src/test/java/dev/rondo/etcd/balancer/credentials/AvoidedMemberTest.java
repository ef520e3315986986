package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.balancer.GuardedServers.PASSWORD;
import static dev.rondo.etcd.balancer.GuardedServers.USER;
import static dev.rondo.etcd.balancer.internal.Rpcs.Kv.GET;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.GuardedServers;
import dev.rondo.etcd.balancer.call.GrpcCalls;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests calls while one of two members rejects a token that the other member accepts. */
@Timeout(60)
@Slow
class AvoidedMemberTest {
  private final GuardedServers servers = new GuardedServers(2);
  private final AtomicInteger rejections = new AtomicInteger();
  private final ThreadLocal<Runnable> beforePick = ThreadLocal.withInitial(() -> () -> {});
  private final Connection connection =
      Connection.builder()
          .endpoints(servers.urls())
          .user(USER, PASSWORD)
          .liveness(PATIENCE, PATIENCE)
          .calls(call -> call.timeout(PATIENCE))
          .policy(PickPolicy.ROUND_ROBIN)
          .grpc(GrpcTuning.builder().interceptor(new BeforePick()).build())
          .build();

  @AfterEach
  void close() {
    connection.close();
    servers.close();
  }

  @Test
  void keepsTheTokenIfTheAvoidanceExpiresBetweenTheStartOfACallAndItsPick() {
    await()
        .until(
            () ->
                connection.endpoints().stream()
                    .allMatch(endpoint -> endpoint.state() == EndpointStatus.State.CONNECTED));
    servers
        .get(0)
        .on(
            KVGrpc.getRangeMethod(),
            (request, call) -> {
              rejections.incrementAndGet();
              call.fail(GuardedServers.INVALID_TOKEN);
            });
    while (rejections.get() == 0) {
      get();
    }
    Token token = requireNonNull(requireNonNull(calls().tokens()).current());
    int rejectionsBefore = rejections.get();

    // Round-robin sends one of the two calls to the member that rejects the token.
    List.of(getOnceNoMemberIsAvoided(token), getOnceNoMemberIsAvoided(token))
        .forEach(CompletableFuture::join);

    assertThat(rejections).hasValueGreaterThan(rejectionsBefore);
    assertThat(servers.logins()).isOne();
  }

  private CompletableFuture<Void> getOnceNoMemberIsAvoided(Token token) {
    return CompletableFuture.runAsync(
        () -> {
          beforePick.set(
              () -> await().until(() -> token.avoided().isEmpty() || hasRejectedAgain()));
          get();
        },
        task -> new Thread(task).start());
  }

  private boolean hasRejectedAgain() {
    return rejections.get() > 1;
  }

  private GrpcCalls calls() {
    return (GrpcCalls) Calls.over(connection);
  }

  private void get() {
    Blocking.await(calls().call(GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  /** Runs after the call has chosen its token, and before the picker chooses a member. */
  private final class BeforePick implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      beforePick.get().run();
      return next.newCall(method, options);
    }
  }
}
