package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.lease.SelfHealingLease;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests leases and recipes behind a proxy that repeats each call, although etcd has applied its
 * first try. The client sees only the response to the second one.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Timeout(120)
class RepeatedCallsTest {
  private static final Status TOO_MANY_REQUESTS =
      Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

  @Parameter SingleMember given;
  private final List<Runnable> transactions = new CopyOnWriteArrayList<>(); // each sends one again
  private volatile Runnable betweenTries = () -> {};
  private volatile Status secondTransaction = Status.OK;
  private ManagedChannel direct;
  private Etcd etcd;
  private String name;

  @BeforeEach
  void connect() {
    URI member = URI.create(given.cluster().member(0).endpoint());
    direct = NettyChannelBuilder.forTarget(member.getAuthority()).usePlaintext().build();
    etcd =
        Etcd.builder()
            .endpoints(member.toString())
            .grpc(GrpcTuning.builder().interceptor(new FirstTries()).build())
            .build();
    name = given.newPrefix() + "name";
  }

  @AfterEach
  void close() {
    etcd.close();
    direct.shutdownNow();
  }

  private long keys() {
    return given.kv().get(KeyRange.prefix(name)).count();
  }

  @Test
  void aDuplicatedGrantSucceedsWithTheLeaseOfItsFirstAttempt() {
    LeaseGrant grant = etcd.leases().grant(ofMinutes(1));

    assertThat(grant.ttl()).isEqualTo(ofMinutes(1));
    assertThat(given.leases().timeToLive(grant.id())).isPresent();
  }

  @Test
  void aKeyIsBoundAndUnbound() {
    try (SelfHealingLease lease = etcd.leases().selfHealing(ofMinutes(1))) {
      lease.bind(name, "value");
      assertThat(keys()).isOne();
    }

    assertThat(keys()).isZero();
  }

  @Test
  void aLockIsHeldOnceAndReleased() {
    try (HeldLock held = etcd.coordination().lock(name).tryAcquire().orElseThrow()) {
      assertThat(held.confirm()).isTrue();
      assertThat(keys()).isOne();
    }

    assertThat(keys()).isZero();
  }

  @Test
  void anAcquireWhoseDuplicateRequestIsRejectedLeavesNoKey() {
    CoordinationClient coordination = etcd.coordination().withTtl(ofMinutes(10));
    secondTransaction = TOO_MANY_REQUESTS;

    assertThatThrownBy(() -> coordination.lock(name).acquire(ofSeconds(2)))
        .isInstanceOf(EtcdException.class);

    assertThat(transactions).isNotEmpty();
    await().until(() -> keys() == 0);
  }

  @Test
  void aLockRequestAppliedAfterTheReleaseDoesNotBlockOthers() {
    etcd.coordination().withTtl(ofSeconds(4)).lock(name).acquire(PATIENCE).close();

    transactions.get(0).run();

    assertThat(given.client().coordination().lock(name).acquire(PATIENCE).isHeld()).isTrue();
  }

  @Test
  void anExactlyOnceCounterAddsOnce() {
    Counter counter = etcd.coordination().with(call -> call.exactlyOnce(true)).counter(name);

    assertThat(List.of(counter.add(5), counter.add(5), counter.get()))
        .containsExactly(5L, 10L, 10L);
  }

  @Test
  void aCancelledJetcdLockLeavesNoKey() {
    long lease = given.leases().grant(ofMinutes(10)).id().value();
    try (Client jetcd = RondoJetcd.over(etcd)) {
      CompletableFuture<CompletableFuture<?>> locking = new CompletableFuture<>();
      betweenTries = () -> locking.join().cancel(true);

      locking.complete(jetcd.getLockClient().lock(ByteSequence.from(name, UTF_8), lease));

      await().until(locking.join()::isCancelled);
      await().until(() -> keys() == 0);
    }
  }

  @Test
  void aJetcdLockWhoseDuplicateRequestIsRejectedLeavesNoKey() {
    long lease = given.leases().grant(ofMinutes(10)).id().value();
    secondTransaction = TOO_MANY_REQUESTS;
    try (Client jetcd =
        Client.builder()
            .endpoints(given.cluster().member(0).endpoint())
            .interceptor(new FirstTries())
            .waitForReady(false)
            .retryMaxDuration(ofSeconds(2))
            .build()) {
      assertThat(jetcd.getLockClient().lock(ByteSequence.from(name, UTF_8), lease))
          .failsWithin(PATIENCE);

      secondTransaction = Status.OK;

      await().until(() -> keys() == 0);
    }
  }

  /** Sends each unary call to the member before the client does. */
  private final class FirstTries implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (method.getType() != MethodDescriptor.MethodType.UNARY) {
        return next.newCall(method, options);
      }
      boolean isTransaction = method.getFullMethodName().endsWith("/Txn");
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(isTransaction ? answered(listener) : listener, headers);
        }

        @Override
        public void sendMessage(Q request) {
          send(method, request);
          if (isTransaction) {
            transactions.add(() -> send(method, request));
            betweenTries.run();
          }
          super.sendMessage(request);
        }
      };
    }

    private <Q, R> void send(MethodDescriptor<Q, R> method, Q request) {
      try {
        ClientCalls.blockingUnaryCall(direct, method, CallOptions.DEFAULT, request);
      } catch (StatusRuntimeException e) {
        // A proxy drops the response to a try that it repeats.
      }
    }

    private <R> ClientCall.Listener<R> answered(ClientCall.Listener<R> listener) {
      return new SimpleForwardingClientCallListener<>(listener) {
        @Override
        public void onClose(Status status, Metadata trailers) {
          super.onClose(secondTransaction.isOk() ? status : secondTransaction, trailers);
        }
      };
    }
  }
}
