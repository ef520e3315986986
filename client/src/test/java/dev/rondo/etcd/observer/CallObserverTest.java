package dev.rondo.etcd.observer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.cluster.QuorumStatus;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.simulation.RecordingObserver;
import dev.rondo.etcd.simulation.RecordingObserver.RecordedObservation;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests on simulated time what the client reports to a {@link CallObserver}. */
class CallObserverTest {
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final RecordingObserver observer = new RecordingObserver();
  private final Etcd etcd = connect(Etcd.builder());

  private Etcd connect(ConnectionBuilder<Etcd> builder) {
    Etcd client = cluster.newProcess().connect(builder.observer(observer));
    cluster.advance(Duration.ofSeconds(1));
    return client;
  }

  @AfterEach
  void close() {
    etcd.close();
    cluster.close();
  }

  private RecordedObservation last() {
    List<RecordedObservation> calls = observer.foreground();
    return calls.get(calls.size() - 1);
  }

  private List<String> operations() {
    return observer.foreground().stream().map(RecordedObservation::operation).toList();
  }

  private static Optional<Endpoint> endpointOf(SimulatedMember member) {
    return Optional.of(Endpoint.parse(member.endpoint()));
  }

  @Test
  void aRetriedExactlyOncePutIsOnePutWithAllItsAttempts() {
    KvClient kv = etcd.kv().with(call -> call.exactlyOnce(true));
    kv.put("key", "opens a slot");
    SimulatedMember frozen = cluster.leader();
    frozen.freeze();

    Duration took = cluster.time(() -> kv.put("key", "value"));

    assertThat(observer.all())
        .extracting(RecordedObservation::operation)
        .containsExactly("put", "put");
    assertThat(observer.all().get(0).attempts()).hasSize(3).noneMatch(AttemptEnd::isRetry);
    List<AttemptEnd> attempts = last().attempts();
    assertThat(attempts.get(0).endpoint()).isEqualTo(endpointOf(frozen));
    assertThat(attempts.get(0).failure()).isPresent();
    assertThat(attempts.get(1).isRetry()).isTrue();
    assertThat(attempts.get(attempts.size() - 1).failure()).isEmpty();
    assertThat(last().end().failure()).isEmpty();
    assertThat(last().end().duration()).isCloseTo(took, Duration.ofMillis(1));
  }

  @Test
  void aHedgedReadIsReportedWithOneAttempt() {
    IntStream.range(0, 300).forEach(i -> etcd.kv().get("key"));
    SimulatedMember frozen = cluster.followers().get(0);
    frozen.freeze();

    Duration took = cluster.time(() -> IntStream.range(0, 3).forEach(i -> etcd.kv().get("key")));

    assertThat(took).as("one was late").isGreaterThan(Duration.ofMillis(10));
    assertThat(observer.foreground().subList(300, 303))
        .flatMap(RecordedObservation::attempts)
        .hasSize(3)
        .noneMatch(
            attempt ->
                attempt.failure().isPresent() || attempt.endpoint().equals(endpointOf(frozen)));
  }

  @Test
  void eachCallOfABatchHasItsAttempt() {
    AsyncKvClient kv = etcd.kv().async().with(call -> call.batching(true));

    var puts = IntStream.range(0, 50).mapToObj(i -> kv.put("key" + i, "value")).toList();

    assertThat(puts.stream().map(put -> cluster.await(put).header().revision()).distinct())
        .hasSizeLessThan(10);
    assertThat(observer.all())
        .hasSize(50)
        .allMatch(
            call ->
                call.operation().equals("put") && call.attempts().size() == 1 && call.hasEnded());
  }

  @Test
  void blockingOperationsOfSeveralRequestsAreOneCallEach() {
    etcd.kv()
        .transact(
            tx -> {
              tx.put("key", "was " + tx.get("key").isPresent());
              return true;
            });
    etcd.kv().putAll(Map.of("a", "1", "b", "2"));
    etcd.coordination().lock("lock").acquire(TEN_SECONDS).close();
    etcd.coordination().counter("counter").next();
    etcd.kv().cache(KeyRange.prefix("a")).close();
    try (SelfHealingLease lease = etcd.leases().selfHealing(TEN_SECONDS)) {
      lease.bind("bound", "value");
    }

    assertThat(operations())
        .containsExactly(
            "transact", "putAll", "lock", "unlock", "counter", "cache", "lease keep", "lease bind");
    assertThat(observer.foreground())
        .allMatch(call -> call.hasEnded() && !call.attempts().isEmpty());
  }

  @Test
  void callsThatTheClientStartsItselfAreReportedAsBackgroundWork() {
    etcd.kv().with(call -> call.exactlyOnce(true)).put("key", "value");
    etcd.coordination().lock("lock").acquire(TEN_SECONDS);
    etcd.kv().cache(KeyRange.prefix("key"));
    SelfHealingLease lease = etcd.leases().selfHealing(TEN_SECONDS);
    lease.bind("bound", "value");
    etcd.leases().revoke(lease.id());
    List<String> asked = operations();

    cluster.leader().kill();
    cluster.advance(Duration.ofMinutes(1));
    etcd.close();

    assertThat(operations()).isEqualTo(asked);
    assertThat(observer.all()).hasSizeGreaterThan(asked.size() + 5);
  }

  @Test
  void aCheckThatFindsNoQuorumIsOneFailedCall() {
    cluster.followers().forEach(SimulatedMember::freeze);

    QuorumStatus status = etcd.cluster().checkQuorum(Duration.ofSeconds(1));

    assertThat(operations()).containsExactly("check quorum");
    assertThat(last().end().failure()).containsSame(status.failure().orElseThrow());
  }

  @Test
  void anApplicationCanMarkItsCallsAsBackgroundWork() {
    etcd.kv().with(call -> call.background(true)).get("key");
    etcd.coordination().with(call -> call.background(true)).counter("counter").next();

    assertThat(observer.all()).hasSize(2);
    assertThat(observer.foreground()).isEmpty();
  }

  @Test
  void anIdleClientMakesNoCalls() {
    cluster.advance(Duration.ofMinutes(1));

    assertThat(observer.all()).isEmpty();
  }

  @Test
  void aCancelledCallIsReportedWithWhetherItsOutcomeIsUnknown() {
    cluster.members().forEach(SimulatedMember::freeze);
    List<CompletableFuture<?>> calls =
        List.of(
            etcd.kv().async().put("key", "value"),
            etcd.kv().async().get("key"),
            etcd.coordination().lock("lock").acquireAsync(TEN_SECONDS));
    cluster.advance(Duration.ofMillis(50));

    calls.forEach(call -> call.cancel(true));

    assertThat(observer.foreground())
        .extracting(RecordedObservation::end)
        .allMatch(end -> end.code().equals(Optional.of(Code.CANCELLED)))
        .extracting(CallEnd::isOutcomeUnknown)
        .containsExactly(true, false, false);
  }

  @Test
  void anExceptionFromATransactionBodyIsReportedAsTheCallsFailure() {
    var thrown = new IllegalStateException("a secret");

    assertThatThrownBy(
            () ->
                etcd.kv()
                    .transact(
                        tx -> {
                          throw thrown;
                        }))
        .isSameAs(thrown);

    assertThat(last().end().failure()).containsSame(thrown);
    assertThat(last().end().code()).isEmpty();
    assertThat(last().end().toString()).doesNotContain("secret");
  }

  @Test
  void theBodyOfAnAsynchronousTransactionHasTheCallersContext() {
    var context = cluster.await(etcd.kv().async().transact(tx -> observer.context()));

    assertThat(context).contains(last());
  }

  @Test
  void theListenerOfAWatchDoesNotKeepTheCallersContext() {
    var context = new CompletableFuture<Optional<RecordedObservation>>();
    cluster.await(
        etcd.kv()
            .async()
            .watch(KeyRange.key("key"), batch -> context.complete(observer.context())));

    etcd.kv().put("key", "value");

    assertThat(cluster.await(context)).isEmpty();
  }

  @Test
  void interceptorsHaveTheCallersContextInRetriesToo() {
    List<Optional<RecordedObservation>> contexts = new ArrayList<>();
    ClientInterceptor interceptor =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if (method.getFullMethodName().endsWith("/Put")) {
              contexts.add(observer.context());
            }
            return next.newCall(method, options);
          }
        };
    try (Etcd intercepted =
        connect(Etcd.builder().grpc(GrpcTuning.builder().interceptor(interceptor).build()))) {
      cluster.leader().freeze();

      intercepted.kv().with(call -> call.idempotent(true)).put("key", "value");

      assertThat(contexts).hasSizeGreaterThan(1).containsOnly(Optional.of(last()));
    }
  }

  @Test
  void anObserverSeesTheCallsThatStartWhileItIsAdded() {
    RecordingObserver second = new RecordingObserver();
    var before = etcd.kv().async().with(call -> call.exactlyOnce(true)).put("key", "value");

    Subscription subscription = etcd.connection().addObserver(second);
    cluster.await(before);
    var during = etcd.kv().async().get("key");
    subscription.close();
    cluster.await(during);
    etcd.kv().delete("key");

    assertThat(second.all())
        .singleElement()
        .matches(call -> call.operation().equals("get") && call.hasEnded());
  }

  @Test
  void aListenerReceivesEventsOnlyWhileItIsRegistered() {
    List<ConnectionEvent> events = new ArrayList<>();
    SimulatedMember follower = cluster.followers().get(0);

    Subscription subscription = etcd.connection().addListener(events::add);
    follower.kill();
    cluster.advance(TEN_SECONDS);
    subscription.close();
    follower.heal();
    cluster.advance(TEN_SECONDS);

    assertThat(events).isNotEmpty().allMatch(ConnectionEvent.Disconnected.class::isInstance);
  }

  @SuppressWarnings("NullAway") // one of the observers returns null on purpose
  static List<CallObserver> faultyObservers() {
    return List.of(
        call -> {
          throw new AssertionError("at the start");
        },
        call -> null,
        faulty(
            task -> {
              throw new IllegalStateException("instead of wrapping");
            }),
        faulty(task -> () -> {}),
        faulty(
            task ->
                () -> {
                  task.run();
                  task.run();
                }));
  }

  private static CallObserver faulty(Function<Runnable, Runnable> wrapper) {
    return call ->
        new CallObservation() {
          @Override
          public void onAttempt(AttemptEnd attempt) {
            throw new IllegalStateException("at an attempt");
          }

          @Override
          public void onEnd(CallEnd end) {
            throw new IllegalStateException("at the end");
          }

          @Override
          public Runnable wrap(Runnable task) {
            return wrapper.apply(task);
          }
        };
  }

  @ParameterizedTest
  @MethodSource("faultyObservers")
  void aFaultyObserverHarmsNeitherTheCallNorOtherObservers(CallObserver faulty) {
    try (Etcd observed = connect(Etcd.builder().observer(faulty))) {
      cluster.await(observed.kv().async().put("key", "value"));

      assertThat(last().attempts()).hasSize(1);
      assertThat(last().end().failure()).isEmpty();
      assertThat(observed.kv().get("key").orElseThrow().version()).isEqualTo(1);
    }
  }
}
