package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client whose writes are applied only while conditions hold. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class GuardedKvTest {
  private final KvClient kv;
  private final KvClient guarded;

  GuardedKvTest(SingleMember etcd) {
    String prefix = etcd.newPrefix();
    kv = etcd.kv().namespace(prefix);
    kv.put("owner", "me");
    guarded = kv.guardedBy(Compare.value("owner").isEqualTo("me"));
  }

  @Test
  void guardedWritesReturnTheSameResultsAsUnguardedWrites() {
    guarded.put("a", "1");

    assertThat(guarded.put("a", "2", put -> put.prevKv()).previous().orElseThrow().value().utf8())
        .isEqualTo("1");
    assertThat(guarded.putIfAbsent("a", "3").succeeded()).isFalse();
    assertThat(guarded.putIfAbsent("a", "3").existing().orElseThrow().value().utf8())
        .isEqualTo("2");
    assertThat(guarded.compareAndSet("a", "2", "4").succeeded()).isTrue();
    TxnResult refused =
        guarded.txn(
            Txn.when(Compare.value("a").isEqualTo("2")).then(Op.delete("a")).orElse(Op.get("a")));
    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.get(0).kvs()).hasSize(1);
    assertThat(guarded.txn(Txn.of(Op.put("b", "1"), Op.get("b"))).get(1).kvs()).hasSize(1);
    assertThat(guarded.delete(KeyRange.prefix("a")).deleted()).isEqualTo(1);
    assertThat(guarded.async().put("c", "1").join().header().revision())
        .isEqualTo(kv.get("c").orElseThrow().modRevision());
  }

  @Test
  void nothingIsWrittenWhenAGuardDoesNotHold() {
    kv.put("a", "1");
    kv.put("owner", "somebody else");
    Revision before = kv.get(KeyRange.all()).header().revision();
    List<Consumer<KvClient>> writes =
        List.of(
            client -> client.put("a", "2"),
            client -> client.delete("a"),
            client -> client.putIfAbsent("b", "2"),
            client -> client.putIfAbsent("a", "2"),
            client -> client.compareAndSet("a", "1", "2"),
            client -> client.txn(Txn.of(Op.put("a", "2"))),
            client -> client.txn(Txn.when(Compare.exists("a")).then(Op.put("a", "2"))),
            client -> client.txn(Txn.when(Compare.missing("a")).orElse(Op.put("a", "2"))),
            client -> client.namespace(Bytes.utf8("a")).put("b", "2"));

    for (Consumer<KvClient> write : writes) {
      EtcdException refusal =
          catchThrowableOfType(EtcdException.class, () -> write.accept(guarded));
      assertThat(refusal.code()).isEqualTo(Code.GUARD_FAILED);
      assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    }

    assertThat(kv.get(KeyRange.all()).header().revision()).isEqualTo(before);
  }

  @Test
  void guardsAccumulateAndKeepTheirNamespace() {
    KvClient both =
        guarded.namespace("inner/").guardedBy(Compare.missing("closed")).namespace("most/");
    both.put("a", "1");
    assertThat(kv.get("inner/most/a")).isPresent();

    kv.put("inner/closed", "");

    assertThatThrownBy(() -> both.put("a", "2")).hasMessageContaining("a guard of the client");
    guarded.put("inner/most/a", "3");
  }

  @Test
  void readsAreNotGuarded() {
    kv.put("owner", "somebody else");

    assertThat(guarded.get("owner")).isPresent();
    assertThat(guarded.txn(Txn.of(Op.get("owner"))).get(0).kvs()).hasSize(1);
    assertThatThrownBy(() -> guarded.compact(Revision.of(1)))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @ParameterizedTest
  @CsvSource({"64, 64", "64, 65", "70, 70", "127, 127", "127, 1", "1, 127"})
  void eachTransactionBranchIsGuardedAndHasItsOwnOperationLimit(int puts, int deletes) {
    Txn toggle = Txn.when(Compare.missing("k0")).then(puts(puts)).orElse(deletes(deletes));

    assertRefusedToOthers(toggle);
    TxnResult first = guarded.txn(toggle);

    assertThat(first.succeeded()).isTrue();
    assertThat(first.results()).hasSize(puts);
    assertThat(kv.get(KeyRange.prefix("k")).kvs())
        .hasSize(puts)
        .allMatch(written -> written.modRevision().equals(first.header().revision()));

    assertRefusedToOthers(toggle);
    TxnResult second = guarded.txn(toggle);

    assertThat(second.succeeded()).isFalse();
    assertThat(second.results()).hasSize(deletes);
    assertThat(second.delete(0).deleted()).isEqualTo(1);
    assertThat(second.header()).isEqualTo(kv.get(KeyRange.all()).header());
  }

  private void assertRefusedToOthers(Txn txn) {
    Revision before = kv.put("owner", "somebody else").header().revision();
    assertThat(refusal(guarded, txn)).isEqualTo(Code.GUARD_FAILED);
    assertThat(kv.put("owner", "me").header().revision()).isEqualTo(before.next());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void eachGuardLowersTheLimitOfATransactionWithComparisonsByOne(int guards) {
    KvClient client = kv.guardedBy(comparisons(guards));
    int limit = 128 - guards;
    Txn small = Txn.when(comparisons(1));

    assertThat(
            List.of(
                Txn.of(puts(128)),
                Txn.when(comparisons(limit)).then(puts(limit)).orElse(puts(limit)),
                small.then(puts(70)).orElse(Op.txn(Txn.of(puts(limit - 70))))))
        .allMatch(txn -> client.txn(txn).succeeded());
    assertThat(
            List.of(
                Txn.when(comparisons(limit + 1)).then(puts(1)),
                small.then(puts(limit + 1)),
                small.orElse(puts(limit + 1))))
        .extracting(txn -> refusal(client, txn))
        .containsOnly(Code.TOO_MANY_OPS);
  }

  @Test
  void rejectsALargeGuardedTransactionThatWritesAKeyTwice() {
    Txn large = Txn.when(comparisons(1)).then(puts(70)).orElse(puts(70));

    assertThat(refusal(guarded, large.then(Op.delete("k0")))).isEqualTo(Code.DUPLICATE_KEY);
    assertThat(refusal(guarded, large.orElse(Op.put("k0", "")))).isEqualTo(Code.DUPLICATE_KEY);
  }

  private static Code refusal(KvClient client, Txn txn) {
    return catchThrowableOfType(EtcdException.class, () -> client.txn(txn)).code();
  }

  private static Compare[] comparisons(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Compare.missing("c" + i))
        .toArray(Compare[]::new);
  }

  private static Op[] puts(int count) {
    return IntStream.range(0, count).mapToObj(i -> Op.put("k" + i, "")).toArray(Op[]::new);
  }

  private static Op[] deletes(int count) {
    return IntStream.range(0, count).mapToObj(i -> Op.delete("k" + i)).toArray(Op[]::new);
  }
}
