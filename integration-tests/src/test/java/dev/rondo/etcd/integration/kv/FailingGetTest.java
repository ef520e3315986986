package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.TxnRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a failing get in a transaction that writes cannot make the members diverge. */
@Timeout(180)
class FailingGetTest {
  private static final Op WRITE = Op.put("a/order", "paid");

  private final RequestCounter txns =
      RequestCounter.ofMessages(
          sent -> sent instanceof TxnRequest txn && txn.getSerializedSize() > 0);
  private final GrpcTuning counting = GrpcTuning.builder().interceptor(txns).build();

  static List<EtcdBackend> before37() {
    return EtcdBackend.ofVersions("3.4 to 3.6", version -> !version.isAtLeast(3, 7));
  }

  static List<EtcdBackend> since37() {
    return EtcdBackend.ofVersions("3.7 or newer", version -> version.isAtLeast(3, 7));
  }

  private Etcd alice(Guarded guarded) {
    return guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD).grpc(counting).build();
  }

  private static Revision compactedRevision(KvClient kv) {
    Revision old = kv.put("a/price", "1").header().revision();
    kv.compact(kv.put("a/price", "2").header().revision());
    return old;
  }

  private static void assertRejected(KvClient kv, Txn txn, Code code) {
    var failure = catchThrowableOfType(EtcdException.class, () -> kv.txn(txn));
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  private static void assertNoMemberHasTheWrite(EtcdCluster cluster, String... flags) {
    String[] get =
        Stream.concat(Stream.of("get", "a/order"), Stream.of(flags)).toArray(String[]::new);
    assertThat(cluster.members()).allSatisfy(member -> assertThat(member.etcdctl(get)).isBlank());
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static void assertBridgeRejects(Client client, String key, GetOption get, String error) {
    var txn =
        client
            .getKVClient()
            .txn()
            .Then(
                io.etcd.jetcd.op.Op.put(bytes("a/order"), bytes("paid"), PutOption.DEFAULT),
                io.etcd.jetcd.op.Op.get(bytes(key), get));
    assertThatThrownBy(txn.commit()::join).hasMessageContaining(error);
  }

  @ParameterizedTest
  @MethodSource("before37")
  void noMemberAppliesATransactionWithAGetAtAMissingRevision(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).grpc(counting).build();
        Client bridge = Client.builder().endpoints(cluster.endpoints().get(0)).build()) {
      KvClient kv = etcd.kv();
      Op future = Op.get("a/price", get -> get.revision(Revision.of(1000)));
      assertRejected(kv, Txn.of(WRITE, future), Code.FUTURE_REVISION); // the client's first call
      Revision old = compactedRevision(kv);
      Op compacted = Op.get("a/price", get -> get.revision(old));

      assertThat(txns.messages()).allMatch(txn -> ((TxnRequest) txn).getCompareCount() == 0);
      for (KvClient each : variants(kv)) {
        assertRejected(each, Txn.of(WRITE, compacted), Code.COMPACTED);
        assertRejected(each, Txn.of(Op.txn(Txn.of(WRITE)), compacted), Code.COMPACTED);
        assertRejected(each, Txn.of(WRITE, Op.txn(Txn.of(compacted))), Code.COMPACTED);
        assertRejected(
            each, Txn.when(Compare.exists("a/none")).orElse(WRITE, compacted), Code.COMPACTED);
      }
      GetOption atOld = GetOption.builder().withRevision(old.value()).build();
      assertBridgeRejects(bridge, "a/price", atOld, "compacted");

      assertNoMemberHasTheWrite(cluster);
    }
  }

  private static List<KvClient> variants(KvClient kv) {
    return List.of(
        kv,
        kv.guardedBy(Compare.missing("a/closed")),
        kv.with(call -> call.exactlyOnce(true)),
        kv.with(call -> call.batching(true)));
  }

  @ParameterizedTest
  @MethodSource("before37")
  void noMemberAppliesATransactionWithAForbiddenGet(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3));
        Etcd root = guarded.root();
        Etcd alice = alice(guarded);
        Client bridge =
            Client.builder()
                .endpoints(guarded.cluster.endpoints().get(0))
                .user(bytes(Guarded.ALICE))
                .password(bytes(Guarded.ALICE_PASSWORD))
                .build()) {
      root.auth().grantPermission("a", Permission.readWrite(KeyRange.prefix("_rondo/slots/")));
      Revision now = root.kv().put("secret", "").header().revision();

      for (KvClient each : variants(alice.kv())) {
        for (Op get :
            List.of(
                Op.get("secret"),
                Op.get("secret", options -> options.revision(now)),
                Op.get(KeyRange.prefix("s")))) {
          assertRejected(each, Txn.of(WRITE, get), Code.PERMISSION_DENIED);
          assertRejected(
              each,
              Txn.when(Compare.missing("a/none")).then(WRITE).orElse(get),
              Code.PERMISSION_DENIED);
        }
      }
      assertBridgeRejects(bridge, "secret", GetOption.DEFAULT, "permission denied");
      assertBridgeRejects(
          bridge, "s", GetOption.builder().isPrefix(true).build(), "permission denied");

      assertNoMemberHasTheWrite(guarded.cluster, "--user=root:" + Guarded.ROOT_PASSWORD);
      assertThat(txns.messages())
          .flatMap(txn -> ((TxnRequest) txn).getCompareList())
          .allMatch(compare -> compare.getRangeEnd().isEmpty());
    }
  }

  @ParameterizedTest
  @MethodSource("before37")
  void permittedGetsKeepTheirResultsAndALockItsCost(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd alice = alice(guarded)) {
      KvClient kv = alice.kv();
      Revision old = kv.put("a/price", "1").header().revision();
      kv.put("a/price", "2");

      TxnResult result =
          kv.txn(
              Txn.of(
                  Op.get("a/price", get -> get.revision(old)),
                  WRITE,
                  Op.get(KeyRange.prefix("a/")),
                  Op.get("a/price")));

      assertThat(result.get(0).kvs().get(0).value().utf8()).isEqualTo("1");
      assertThat(result.get(2).kvs())
          .map(found -> found.value().utf8())
          .containsExactly("paid", "2");
      assertThat(result.get(3).kvs().get(0).value().utf8()).isEqualTo("2");
      txns.reset();
      var held = alice.coordination().lock("a/lock").acquire(PATIENCE);
      assertThat(txns.messages())
          .singleElement()
          .satisfies(
              join ->
                  assertThat(((TxnRequest) join).getCompareList())
                      .allMatch(compare -> compare.getRangeEnd().isEmpty()));
      held.close();
    }
  }

  @ParameterizedTest
  @MethodSource("before37")
  void aFullTransactionIsRejectedOnlyIfItsGetsMustBeNested(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd alice = alice(guarded)) {
      Op[] gets = IntStream.range(0, 126).mapToObj(i -> Op.get("a/" + i)).toArray(Op[]::new);
      Compare[] compares =
          IntStream.range(0, 100)
              .mapToObj(i -> Compare.missing("a/other" + i))
              .toArray(Compare[]::new);

      assertThat(alice.kv().txn(Txn.of(with(gets, WRITE, Op.get("a/last")))).results())
          .hasSize(128);
      assertThat(alice.kv().txn(Txn.when(compares).then(with(gets, WRITE))).get(0).kvs()).isEmpty();
      txns.reset();
      assertRejected(
          alice.kv(), Txn.of(with(gets, WRITE, Op.get(KeyRange.prefix("a/")))), Code.TOO_MANY_OPS);
      assertThat(txns.count()).isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("before37")
  void theOutcomeIsUnknownIfTheClientCannotKnowThatItIsAuthenticated(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend)) {
      Metadata token = new Metadata();
      token.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          Guarded.aliceToken(guarded.cluster.member(0)));
      GrpcTuning tuning =
          GrpcTuning.builder()
              .interceptor(MetadataUtils.newAttachHeadersInterceptor(token))
              .build();
      try (Etcd etcd = guarded.client().grpc(tuning).build()) {
        assertThatThrownBy(() -> etcd.kv().txn(Txn.of(WRITE, Op.get("secret"))))
            .isInstanceOf(OutcomeUnknownException.class);
      }
    }
  }

  private static Op[] with(Op[] first, Op... more) {
    return Stream.concat(Stream.of(first), Stream.of(more)).toArray(Op[]::new);
  }

  @ParameterizedTest
  @MethodSource("since37")
  void aNewClusterGetsTheTransactionUnchanged(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd alice = alice(guarded)) {
      Revision old = alice.kv().put("a/price", "1").header().revision();
      await().until(Calls.over(alice.connection())::isAtLeastEtcd37);

      assertRejected(
          alice.kv(),
          Txn.of(WRITE, Op.get("secret"), Op.get(KeyRange.prefix("a/"), get -> get.revision(old))),
          Code.PERMISSION_DENIED);

      assertThat(txns.count()).isOne();
      TxnRequest sent = (TxnRequest) txns.messages().get(0);
      assertThat(sent.getCompareList()).isEmpty();
      assertThat(sent.getSuccessList()).noneMatch(op -> op.hasRequestTxn());
    }
  }

  @Test
  @FullRun.Scenarios
  void anOldMemberThatTheClientIsNotConnectedToIsProtected() {
    try (EtcdCluster cluster = EtcdBackend.ofVersion("3.6").cluster().members(3).start()) {
      EtcdMember upgraded = cluster.followers().get(0);
      upgraded.restartAs(EtcdBackend.ofVersion("3.7"));
      cluster.awaitHealthy(PATIENCE);
      try (Etcd etcd = Etcd.builder().endpoints(upgraded.endpoint()).build()) {
        Revision old = compactedRevision(etcd.kv());

        assertRejected(
            etcd.kv(), Txn.of(WRITE, Op.get("a/price", get -> get.revision(old))), Code.COMPACTED);

        assertNoMemberHasTheWrite(cluster);
      }
    }
  }
}
