package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.run.Smoke;
import dev.rondo.etcd.wire.KVGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what a transaction reads and writes, and what it takes for a conflict. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Smoke
class TransactTest {
  private static final KeyRange ITEMS = KeyRange.prefix("items/");

  private final SingleMember member;
  private final RequestCounter calls = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
  private final AtomicInteger runs = new AtomicInteger();
  private final String prefix;
  @AutoClose private final Etcd etcd;
  private final KvClient kv;
  private final KvClient other;

  TransactTest(SingleMember member) {
    this.member = member;
    prefix = member.newPrefix();
    other = member.kv().namespace(prefix);
    other.txn(Txn.of(Op.put("items/b", "1"), Op.put("items/d", "2"), Op.put("items/f", "3")));
    etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .slotPrefix(prefix + "slots/")
            .grpc(GrpcTuning.builder().interceptor(calls).build())
            .build();
    etcd.awaitReady(PATIENCE); // until then, prefetch reads keys one by one
    kv = etcd.kv().namespace(prefix);
  }

  @Test
  void commitsAllWritesTogetherAndReturnsTheCommitRevision() {
    LeaseId lease = etcd.leases().keep(Duration.ofMinutes(1)).id();

    TransactResult<String> done =
        kv.transactWithRevision(
            tx -> {
              tx.put("a", "1", lease);
              tx.put(Bytes.utf8("b"), Bytes.utf8("2"));
              tx.delete("items/b");
              tx.delete(Bytes.utf8("items/d"));
              assertThat(other.get("a")).isEmpty();
              return "secret";
            });

    assertThat(done.value()).isEqualTo("secret");
    assertThat(done.toString()).doesNotContain("secret");
    assertThat(text(other.get(KeyRange.all()).kvs())).containsExactly("a=1", "b=2", "items/f=3");
    assertThat(other.get("a").orElseThrow().lease()).isEqualTo(lease);
    assertThat(other.get("b").orElseThrow().modRevision()).isEqualTo(done.revision());
  }

  @Test
  void aReadOnlyTransactionReadsOneRevisionAndSendsNoCommit() {
    RangeResult before = other.get(ITEMS);

    TransactResult<List<KeyValue>> read =
        kv.async()
            .transactWithRevision(
                tx -> {
                  tx.get("items/b");
                  other.delete(ITEMS);
                  return tx.get(ITEMS);
                })
            .join();

    assertThat(read).isEqualTo(new TransactResult<>(before.kvs(), before.header().revision()));
    assertThat(calls.count()).isEqualTo(2);
  }

  @Test
  void aKeyThatIsChangedDeletedOrCreatedIsAConflict() {
    assertThat(runsOf(tx -> tx.get("items/b"), () -> other.put("items/b", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get("items/b"), () -> other.delete("items/b"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get("items/b"), () -> other.put("items/b", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get("items/b"), () -> other.put("written", "1"))).isEqualTo(1);
    assertThat(runsOf(tx -> tx.prefetch("items/b"), () -> other.delete("items/b"))).isEqualTo(1);
  }

  @Test
  void anyChangeInARangeIsAConflict() {
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.put("items/b", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.put("items/z", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.delete("items/d"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.delete(ITEMS))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.put("items/a", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS), () -> other.put("items0", "1"))).isEqualTo(1);
  }

  @Test
  void aRangeWithALimitIsComparedUpToItsLastKey() {
    assertThat(runsOf(tx -> tx.get(ITEMS, 2), () -> other.put("items/e", "1"))).isEqualTo(1);
    assertThat(runsOf(tx -> tx.get(ITEMS, 2), () -> other.put("items/c", "1"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS, 2), () -> other.delete("items/c"))).isEqualTo(2);
    assertThat(runsOf(tx -> tx.get(ITEMS, 9), () -> other.put("items/z", "1"))).isEqualTo(2);
  }

  @Test
  void slotsAreNeitherReadNorComparedNorDeleted() {
    KvClient once = kv.with(call -> call.exactlyOnce(true));
    once.put("z", "4");

    List<KeyValue> all = kv.transact(tx -> tx.get(KeyRange.all()));
    int runsBesideAMark = runsOf(tx -> tx.get(KeyRange.all()), () -> once.delete("missing"));
    runsOf(tx -> tx.delete(KeyRange.all()), () -> {});

    assertThat(text(all)).containsExactly("items/b=1", "items/d=2", "items/f=3", "z=4");
    assertThat(runsBesideAMark).isEqualTo(1);
    assertThat(other.get(KeyRange.prefix("slots/")).count()).isEqualTo(1);
    assertThat(other.get(KeyRange.all()).count()).isEqualTo(2);
  }

  @Test
  void aPutAfterDeletingAllKeysInTheSameTransactionIsKept() {
    etcd.kv()
        .with(call -> call.exactlyOnce(true))
        .transact(
            tx -> {
              tx.delete(KeyRange.all());
              tx.put("zz", "1");
              return null;
            });

    assertThat(text(etcd.kv().transact(tx -> tx.get(KeyRange.all())))).containsExactly("zz=1");
  }

  @Test
  void randomOperationsMatchAnInMemoryMap() {
    Random random = new Random(1);
    Map<String, String> model = new TreeMap<>();
    other.delete(ITEMS);

    for (int i = 0; i < Lengths.of(25, 1_000); i++) {
      kv.transact(
          tx -> {
            IntStream.range(0, 12).forEach(step -> randomStep(tx, model, random));
            return null;
          });
      assertThat(text(other.get(KeyRange.all()).kvs())).hasToString(model.entrySet().toString());
    }
  }

  private static void randomStep(Transaction tx, Map<String, String> model, Random random) {
    int first = 'a' + random.nextInt(8);
    String key = Character.toString(first) + "\0".repeat(random.nextInt(2));
    String end = Character.toString(first + 1 + random.nextInt(3));
    KeyRange range =
        List.of(KeyRange.key(key), KeyRange.interval(key, end), KeyRange.from(key))
            .get(random.nextInt(3));
    Predicate<String> isInRange = each -> range.contains(Bytes.utf8(each));
    switch (random.nextInt(8)) {
      case 0 -> {
        tx.delete(range);
        model.keySet().removeIf(isInRange);
      }
      case 1, 2, 3 -> {
        int limit = 1 + random.nextInt(5);
        assertThat(text(tx.get(range, limit)))
            .isEqualTo(
                model.keySet().stream()
                    .filter(isInRange)
                    .limit(limit)
                    .map(each -> each + "=" + model.get(each))
                    .toList());
      }
      default -> {
        model.put(key, Integer.toString(random.nextInt()));
        tx.put(key, model.get(key));
      }
    }
  }

  @Test
  void prefetchLoads200KeysInTwoRequests() {
    List<Bytes> keys = IntStream.range(0, 200).mapToObj(i -> Bytes.utf8("key-" + i)).toList();
    other.put("key-199", "1");

    List<KeyValue> found =
        kv.transact(
            tx -> {
              tx.prefetch(keys);
              return keys.stream().flatMap(key -> tx.get(key).stream()).toList();
            });

    assertThat(text(found)).containsExactly("key-199=1");
    assertThat(calls.count()).isEqualTo(2);
  }

  @Test
  void aRetryLoadsThePreviouslyReadKeysInOneRequest() {
    runsOf(tx -> List.of("a", "b", "c").forEach(tx::get), () -> other.put("a", "1"));

    assertThat(calls.count()).isEqualTo(3 + 1 + 1 + 1);
  }

  @Test
  void retriesIfItsReadRevisionIsCompacted() {
    Optional<KeyValue> found =
        kv.transact(
            tx -> {
              tx.get("a");
              if (runs.incrementAndGet() == 1) {
                other.compact(other.put("b", "1").header().revision());
              }
              return tx.get("b");
            });

    assertThat(found).isPresent();
  }

  @Test
  void readingFromACacheSendsNoRequestExceptTheCommit() {
    try (KeyCache cache = kv.cache(ITEMS)) {
      calls.reset();

      assertThat(text(kv.transact(tx -> items(tx, cache)))).hasSize(3);
      assertThat(calls.count()).isZero();
      assertThat(runsOf(tx -> items(tx, cache), () -> {})).isEqualTo(1);
      assertThat(calls.count()).isEqualTo(1);
      assertThat(runsOf(tx -> items(tx, cache), () -> other.delete("items/d"))).isEqualTo(2);
    }
  }

  @Test
  void keysOutsideACacheAreReadAtItsRevision() {
    try (KeyCache cache = kv.cache(ITEMS)) {
      Optional<KeyValue> later =
          kv.transact(
              tx -> {
                tx.readFrom(cache);
                other.put("later", "1");
                assertThat(tx.get("items/b")).isPresent();
                return tx.get("later");
              });

      assertThat(later).isEmpty();
    }
  }

  @Test
  void readingFromACacheStillSeesTheClientsEarlierWrites() {
    try (KeyCache cache = kv.cache(ITEMS)) {
      kv.put("own", "1");
      Function<Transaction, Optional<KeyValue>> read =
          tx -> {
            tx.readFrom(cache);
            return tx.get("own");
          };

      assertThat(kv.transact(read)).isPresent();
      assertThat(kv.transact(read.andThen(Optional::orElseThrow)).version()).isEqualTo(1);
    }
  }

  @Test
  void aClosedCacheIsNotUsed() {
    KeyCache cache = kv.cache(ITEMS);
    cache.close();
    other.delete(ITEMS);

    assertThat(text(kv.transact(tx -> items(tx, cache)))).isEmpty();
  }

  @Test
  void refusesInvalidArguments() {
    try (KeyCache ofOtherConnection = other.cache(ITEMS);
        KeyCache ofOtherNamespace = etcd.kv().cache(ITEMS)) {
      List<Consumer<Transaction>> mistakes =
          List.of(
              tx -> tx.readFrom(ofOtherConnection),
              tx -> tx.readFrom(ofOtherNamespace),
              tx -> tx.put("", "1"),
              tx -> tx.put("slots/1", "1"),
              tx -> tx.get(ITEMS, 0));

      for (Consumer<Transaction> mistake : mistakes) {
        assertThatIllegalArgumentException().isThrownBy(() -> runsOf(mistake, () -> {}));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0, 128", "false, 1, 127", "true, 0, 126", "true, 1, 125"})
  void rejectsTooManyOperationsBeforeSendingTheCommit(
      boolean isExactlyOnce, int guards, int limit) {
    KvClient client =
        (guards == 0 ? kv : kv.guardedBy(Compare.missing("closed")))
            .with(call -> call.exactlyOnce(isExactlyOnce));

    EtcdException reads =
        catchThrowableOfType(EtcdException.class, () -> readAndWrite(client, limit + 1, 1));
    calls.reset();
    EtcdException writes =
        catchThrowableOfType(EtcdException.class, () -> readAndWrite(client, 0, limit + 1));

    assertThat(calls.count()).isZero();
    for (EtcdException refusal : List.of(reads, writes)) {
      assertThat(refusal.code()).isEqualTo(Code.TOO_MANY_OPS);
      assertThat(refusal).hasMessageContaining("room for only " + limit);
    }
    readAndWrite(client, limit, limit);
    assertThat(other.get(KeyRange.prefix("key-")).count()).isEqualTo(limit);
  }

  @Test
  void maxTxnOpsSetsTheOperationLimit() {
    try (Etcd small = Etcd.builder().endpoints(member.cluster().endpoints()).maxTxnOps(8).build()) {
      assertThatThrownBy(() -> readAndWrite(small.kv().namespace(prefix), 9, 1))
          .hasMessageContaining("room for only 8");
    }
  }

  private static void readAndWrite(KvClient client, int reads, int writes) {
    List<Bytes> keys = IntStream.range(0, reads).mapToObj(i -> Bytes.utf8("key-" + i)).toList();
    client.transact(
        tx -> {
          tx.prefetch(keys);
          keys.forEach(tx::get);
          IntStream.range(0, writes).forEach(i -> tx.put("key-" + i, "1"));
          return null;
        });
  }

  /**
   * Returns how often a transaction that writes runs, if something happens before its first commit.
   */
  private int runsOf(Consumer<Transaction> code, Runnable meanwhile) {
    runs.set(0);
    return kv.transact(
        tx -> {
          code.accept(tx);
          tx.put("written", "1");
          if (runs.get() == 0) {
            meanwhile.run();
          }
          return runs.incrementAndGet();
        });
  }

  private static List<KeyValue> items(Transaction tx, KeyCache cache) {
    tx.readFrom(cache);
    return tx.get(ITEMS);
  }

  private static List<String> text(List<KeyValue> kvs) {
    return kvs.stream().map(each -> each.key().utf8() + "=" + each.value().utf8()).toList();
  }
}
