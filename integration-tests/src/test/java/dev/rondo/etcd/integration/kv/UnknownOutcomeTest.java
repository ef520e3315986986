package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests when the outcome of a write is unknown, and what its exception says then. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class UnknownOutcomeTest {

  @Parameter SingleMember member;

  private Etcd connect(ClientInterceptor... interceptors) {
    GrpcTuning.Builder tuning = GrpcTuning.builder();
    Stream.of(interceptors).forEach(tuning::interceptor);
    return Etcd.builder().endpoints(member.cluster().endpoints()).grpc(tuning.build()).build();
  }

  private static EtcdException interrupted(Runnable call) {
    Thread.currentThread().interrupt();
    EtcdException failure = catchThrowableOfType(EtcdException.class, call::run);
    assertThat(Thread.interrupted()).isTrue();
    return failure;
  }

  @Test
  void theMessageIncludesTheOperationAndAdvice() {
    try (Etcd etcd = connect(new LostResponses(Set.of("Put", "DeleteRange", "Txn")::contains))) {
      KvClient kv = etcd.kv().namespace(member.newPrefix());
      KvClient guarded = kv.guardedBy(Compare.missing("closed"));
      Map<String, Consumer<KvClient>> writes =
          Map.of(
              "put", each -> each.put("key", ""),
              "delete", each -> each.delete("key"),
              "txn", each -> each.txn(Txn.of(Op.put("key", ""))),
              "putIfAbsent", each -> each.putIfAbsent("key", ""),
              "compareAndSet", each -> each.compareAndSet("key", "old", "new"),
              "transact",
                  each ->
                      each.transact(
                          tx -> {
                            tx.put("key", "");
                            return null;
                          }));

      for (KvClient client : List.of(kv, guarded)) {
        writes.forEach(
            (operation, write) ->
                assertThatThrownBy(() -> write.accept(client))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageStartingWith(operation + ": ")
                    .hasMessageContainingAll(
                        "may have been applied", "read the key", "exactlyOnce()"));
      }
    }
  }

  @Test
  void anInterruptedWriteThatWaitsForAConnectionIsNotApplied() {
    String key = member.newPrefix() + "key";
    URI target = URI.create(member.cluster().endpoints().get(0));
    try (TcpProxy line = TcpProxy.to(target.getHost(), target.getPort());
        Etcd etcd =
            Etcd.builder()
                .endpoints(line.authority())
                .calls(call -> call.timeout(PATIENCE))
                .build()) {
      KvClient once = etcd.kv().with(call -> call.exactlyOnce(true));
      once.put(key, "");
      line.refuse();
      line.cut();
      Polling.await("the outage", PATIENCE, () -> etcd.connection().outageReason().isPresent());

      // The second exactly-once write may find no slot, and has to create one.
      for (KvClient kv : List.of(etcd.kv(), once, once)) {
        EtcdException failure = interrupted(() -> kv.put(key, ""));

        assertThat(failure.code()).isEqualTo(Code.CANCELLED);
        assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      }
      line.accept();
      assertThat(etcd.kv().get(key).orElseThrow().version()).isOne();
    }
  }

  @Test
  void aWriteInterruptedWhileConnectingIsNeverAppliedIfReportedAsNotApplied() {
    String prefix = member.newPrefix();
    List<String> notApplied = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      String key = prefix + i;
      try (Etcd etcd = connect()) {
        CompletableFuture<PutResult> put = etcd.kv().async().put(key, "");
        Sleep.of(Duration.ofNanos(i * 200_000L)); // a moment before, during or after the handshake
        EtcdException failure = interrupted(() -> Blocking.await(put));
        if (failure != null && failure.outcome() == WriteOutcome.NOT_APPLIED) {
          notApplied.add(key);
        }
        etcd.kv().put(prefix + "last", "");
      }
    }

    assertThat(notApplied).allMatch(key -> member.kv().get(key).isEmpty());
  }

  @Test
  void anInterceptorThatDropsTheOptionsDoesNotMakeAWriteCountAsNeverSent() {
    String key = member.newPrefix() + "key";
    AtomicBoolean isFirst = new AtomicBoolean(true);
    ClientInterceptor dropping =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            boolean isPut = method.equals(KVGrpc.getPutMethod());
            return next.newCall(method, isPut ? CallOptions.DEFAULT.withWaitForReady() : options);
          }
        };
    try (Etcd etcd =
        connect(
            dropping,
            new LostResponses(method -> method.equals("Put") && isFirst.getAndSet(false)))) {
      assertThatThrownBy(() -> etcd.kv().put(key, "")).isInstanceOf(OutcomeUnknownException.class);

      assertThat(member.kv().get(key).orElseThrow().version()).isOne();
    }
  }
}
