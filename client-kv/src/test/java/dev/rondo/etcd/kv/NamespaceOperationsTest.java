package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.simulation.member.LoneStore;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple.Tuple2;

/**
 * Tests with random operations that a client in a namespace gets the same results as a client with
 * a separate store, and never changes keys outside the namespace.
 */
class NamespaceOperationsTest {
  /**
   * An operation that returns its complete result, so that the results of two clients can be
   * compared.
   */
  private interface Step extends Function<KvClient, Object> {}

  @Property(tries = 250)
  void aNamespaceBehavesLikeASeparateStore(
      @ForAll("prefixes") Tuple2<Bytes, Bytes> prefixes,
      @ForAll("keyLists") List<Bytes> neighbours,
      @ForAll("steps") List<Step> steps) {
    Bytes prefix = prefixes.get1().append(prefixes.get2());
    List<Bytes> outside =
        neighbours.stream().flatMap(key -> outside(prefix, key)).distinct().toList();
    KvClient shared = storeWith(outside);
    List<KeyValue> after = new ArrayList<>(shared.get(KeyRange.all()).kvs());
    KvClient inside = shared.namespace(prefixes.get1()).namespace(prefixes.get2());
    KvClient alone = storeWith(List.of());

    for (Step step : steps) {
      assertThat(step.apply(inside)).isEqualTo(step.apply(alone));
    }

    alone.get(KeyRange.all()).kvs().forEach(kv -> after.add(named(prefix.append(kv.key()), kv)));
    assertThat(shared.get(KeyRange.all()).kvs()).containsExactlyInAnyOrderElementsOf(after);
  }

  /**
   * Returns a client for a new store that is at revision 3, and contains these keys and a lease
   * with ID 7.
   */
  private static KvClient storeWith(List<Bytes> keys) {
    var store = new LoneStore();
    store.answer(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
    var kv = new KvClient(new FakeKvCalls(store::answer), Namespace.ROOT, Guards.NONE);
    Stream<Bytes> withFiller = Stream.concat(keys.stream(), Stream.of(Bytes.utf8("filler")));
    kv.txn(Txn.of(withFiller.map(key -> Op.put(key, Bytes.utf8(""))).toArray(Op[]::new)));
    kv.delete("filler");
    return kv;
  }

  /**
   * Returns keys that do not belong to the namespace: those just beyond its boundaries, and {@code
   * key} itself unless it is inside the namespace.
   */
  private static Stream<Bytes> outside(Bytes prefix, Bytes key) {
    byte[] next = prefix.toByteArray();
    next[next.length - 1]++;
    return Stream.of(key, prefix, Bytes.of(next), Bytes.of(next).append(key))
        .filter(candidate -> candidate.equals(prefix) || !candidate.startsWith(prefix));
  }

  private static KeyValue named(Bytes key, KeyValue kv) {
    return new KeyValue(
        key, kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
  }

  @Provide
  Arbitrary<Tuple2<Bytes, Bytes>> prefixes() {
    return bytes().tuple2();
  }

  @Provide
  Arbitrary<List<Bytes>> keyLists() {
    return bytes().list().ofMinSize(1).ofMaxSize(8);
  }

  private static Arbitrary<Bytes> bytes() {
    return Arbitraries.of((byte) 0, (byte) 'a', (byte) 0xff)
        .array(byte[].class)
        .ofMinSize(1)
        .ofMaxSize(3)
        .map(Bytes::of);
  }

  private static Arbitrary<KeyRange> ranges() {
    return Arbitraries.oneOf(
        bytes().map(KeyRange::key),
        bytes().map(KeyRange::prefix),
        bytes().map(KeyRange::from),
        bytes().map(start -> KeyRange.interval(start, start.append(Bytes.utf8("a")))),
        Arbitraries.just(KeyRange.all()));
  }

  private static Arbitrary<Bytes> values() {
    return Arbitraries.of("", "x", "y").map(Bytes::utf8);
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    Arbitrary<Step> puts =
        Combinators.combine(bytes(), values(), putOptions())
            .as((key, value, options) -> kv -> kv.put(key, value, options));
    Arbitrary<Step> gets =
        Combinators.combine(ranges(), getOptions())
            .as((range, options) -> kv -> kv.get(range, options));
    Arbitrary<Step> singles = bytes().map(key -> kv -> kv.get(key));
    Arbitrary<Step> deletes =
        Combinators.combine(ranges(), Arbitraries.of(true, false))
            .as((range, asks) -> kv -> kv.delete(range, asking(asks)));
    Arbitrary<Step> conditional =
        Combinators.combine(bytes(), values(), values(), Arbitraries.integers().between(0, 2))
            .as((key, value, other, kind) -> kv -> conditional(kv, kind, key, value, other));
    Arbitrary<Step> txns = txns(1).map(txn -> kv -> kv.txn(txn));
    Arbitrary<Step> scans =
        Combinators.combine(ranges(), Arbitraries.integers().between(1, 3))
            .as(
                (range, size) ->
                    kv -> kv.scan(range, scan -> scan.pageSize(size)).stream().toList());
    return Arbitraries.oneOf(puts, puts, gets, singles, deletes, conditional, txns, scans)
        .list()
        .ofMinSize(1)
        .ofMaxSize(12);
  }

  private static Object conditional(KvClient kv, int kind, Bytes key, Bytes value, Bytes other) {
    return switch (kind) {
      case 0 -> kv.putIfAbsent(key, value, LeaseId.of(7));
      case 1 -> kv.compareAndSet(key, value, other);
      default -> kv.compareAndSet(key, Revision.NONE, value);
    };
  }

  private static Arbitrary<Consumer<PutOptions>> putOptions() {
    return Arbitraries.of(
        List.of(options -> {}, PutOptions::prevKv, options -> options.lease(LeaseId.of(7))));
  }

  private static Arbitrary<Consumer<GetOptions>> getOptions() {
    return Arbitraries.of(
        List.of(
            options -> {},
            options -> options.limit(1),
            GetOptions::keysOnly,
            GetOptions::countOnly));
  }

  private static Consumer<DeleteOptions> asking(boolean prevKv) {
    return prevKv ? DeleteOptions::prevKv : options -> {};
  }

  private static Arbitrary<Txn> txns(int depth) {
    return Combinators.combine(compares().list().ofMaxSize(2), ops(depth), ops(depth))
        .as(Txn::new)
        .filter(txn -> !txn.equals(Txn.of()));
  }

  private static Arbitrary<List<Op>> ops(int depth) {
    Arbitrary<Op> gets = ranges().map(Op::get);
    Arbitrary<Op> puts =
        Combinators.combine(bytes(), values()).as((key, value) -> Op.put(key, value));
    Arbitrary<Op> deletes =
        Combinators.combine(
                ranges().filter(range -> !range.isOpenEnded()), Arbitraries.of(true, false))
            .as((range, asks) -> Op.delete(range, asking(asks)));
    Arbitrary<Op> op =
        depth == 0
            ? Arbitraries.oneOf(gets, puts, deletes)
            : Arbitraries.oneOf(gets, puts, deletes, txns(depth - 1).map(Op::txn));
    return op.list().ofMaxSize(3);
  }

  private static Arbitrary<Compare> compares() {
    Arbitrary<Compare.Relation> relations = Arbitraries.of(Compare.Relation.values());
    return Combinators.combine(ranges(), relations, Arbitraries.integers().between(0, 4))
        .as(NamespaceOperationsTest::compare);
  }

  private static Compare compare(KeyRange range, Compare.Relation relation, int target) {
    return switch (target) {
      case 0 -> Compare.version(range).is(relation, 1);
      case 1 -> Compare.createRevision(range).is(relation, Revision.NONE);
      case 2 -> Compare.modRevision(range).is(relation, Revision.of(4));
      case 3 -> Compare.value(range).is(relation, Bytes.utf8("x"));
      default -> Compare.lease(range).is(relation, LeaseId.of(7));
    };
  }
}
