package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.wire.KVGrpc;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that slots and guards, which nest operations, hide none of them from etcd or its proxy. */
@Timeout(120)
class NestedOperationsTest {
  private static final Compare FALSE = Compare.exists("a/missing");
  private static final Compare TRUE = Compare.missing("a/missing");

  /** Returns clients that add a slot, a guard, and both. */
  private static List<KvClient> nesting(KvClient plain) {
    KvClient once = plain.with(call -> call.exactlyOnce(true));
    return List.of(once, plain.guardedBy(TRUE), once.guardedBy(TRUE));
  }

  /** Returns {@code op} and so many others that both branches of a transaction must be nested. */
  private static Op[] amongMany(Op op) {
    return Stream.concat(Stream.of(op), IntStream.range(0, 99).mapToObj(i -> Op.put("a/" + i, "")))
        .toArray(Op[]::new);
  }

  private static Txn large(Compare condition, Op then) {
    return Txn.when(condition).then(amongMany(then)).orElse(amongMany(Op.get("a/key")));
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void nestingDoesNotBypassPermissionChecks(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice =
            guarded
                .client()
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .slotPrefix("a/slots/")
                .build()) {
      root.kv().put("public/key", "old");
      root.auth().grantPermission("a", Permission.write(KeyRange.prefix("inbox/")));
      Op put = Op.put("public/key", "new");
      List<Consumer<KvClient>> forbidden =
          List.of(
              kv -> kv.txn(Txn.when(FALSE).orElse(put)),
              kv -> kv.txn(Txn.when(TRUE).then(Op.put("a/key", "")).orElse(put)),
              kv -> kv.txn(Txn.when(Compare.missing("public/key")).orElse(Op.delete("public/key"))),
              kv -> kv.txn(Txn.when(FALSE).then(Op.put("a/key", "")).orElse(Op.get("secret"))),
              kv -> kv.txn(large(TRUE, put)),
              kv -> kv.txn(large(Compare.missing("secret"), Op.put("a/key", ""))),
              kv -> kv.put("inbox/key", "", PutOptions::prevKv));

      for (KvClient kv : nesting(alice.kv())) {
        for (Consumer<KvClient> write : forbidden) {
          assertThatThrownBy(() -> write.accept(kv), "write %s", forbidden.indexOf(write))
              .isInstanceOfSatisfying(
                  EtcdException.class,
                  refusal -> {
                    assertThat(refusal.code()).isEqualTo(Code.PERMISSION_DENIED);
                    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
                  });
        }
        assertThat(kv.txn(Txn.when(FALSE).orElse(Op.put("inbox/key", ""))).succeeded()).isFalse();
      }

      assertThat(root.kv().get("public/key").orElseThrow().value().utf8()).isEqualTo("old");
      assertThat(root.kv().get("a/key")).isEmpty();
      assertThat(root.kv().get("inbox/key").orElseThrow().version()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void theGrpcProxyServesNoStaleValueAfterANestedWrite(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().start();
        GrpcProxy proxy = GrpcProxy.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      List<Function<Op, Txn>> forms =
          List.of(op -> Txn.when(FALSE).orElse(op), op -> large(TRUE, op));

      for (KvClient kv : nesting(etcd.kv())) {
        for (Function<Op, Txn> form : forms) {
          assertThat(kv.get("key", GetOptions::serializable)).isEmpty();
          kv.txn(form.apply(Op.put("key", "")));
          assertThat(kv.get("key", GetOptions::serializable)).isPresent();
          kv.txn(form.apply(Op.delete("key")));
        }
      }
      assertThat(etcd.kv().get("key", GetOptions::serializable)).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void aFullStoreRefusesAPutInTheElseBranch(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().quota(1 << 20).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      assertThatThrownBy(
              () ->
                  IntStream.range(0, 10_000)
                      .forEach(i -> etcd.kv().put("large", "x".repeat(50_000))))
          .hasMessageContaining("space exceeded");

      for (KvClient kv : nesting(etcd.kv())) {
        assertThatThrownBy(() -> kv.txn(Txn.when(FALSE).orElse(Op.put("key", ""))))
            .hasMessageContaining("space exceeded");
      }

      assertThat(etcd.kv().get("key")).isEmpty();
    }
  }

  @Test
  void conditionalPutsAndSameKeyBranchesTakeOneRequestEach() {
    RequestCounter calls = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
    try (EtcdCluster cluster = EtcdBackend.any().cluster().start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .grpc(GrpcTuning.builder().interceptor(calls).build())
                .build()) {
      nesting(etcd.kv()).get(0).put("key", "");
      calls.reset();

      for (KvClient kv : nesting(etcd.kv())) {
        kv.putIfAbsent("key", "");
        kv.txn(
            Txn.when(Compare.missing("key")).then(Op.put("key", "1")).orElse(Op.put("key", "2")));
      }

      assertThat(calls.count()).isEqualTo(6);
    }
  }
}
