package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.watch.stream.FakeWatchServer;
import dev.rondo.etcd.kv.watch.stream.ModelStore;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.simulation.member.LoneStore;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ScanTest {
  private final List<RangeRequest> asked = new ArrayList<>();
  private final KvClient kv = clientOf(new LoneStore());

  private KvClient clientOf(LoneStore store) {
    return new KvClient(
        new FakeKvCalls(
            request -> {
              if (request instanceof RangeRequest range) {
                asked.add(range);
              }
              return store.answer(request);
            }),
        Namespace.ROOT,
        Guards.NONE);
  }

  private Revision put(String... keys) {
    return Stream.of(keys)
        .map(key -> kv.put(key, "value of " + key).header().revision())
        .toList()
        .get(keys.length - 1);
  }

  private static List<String> names(Iterable<KeyValue> kvs) {
    List<String> names = new ArrayList<>();
    kvs.forEach(kv -> names.add(kv.key().utf8()));
    return names;
  }

  @Property
  void returnsASnapshotOfTheRangeDespiteConcurrentWrites(
      @ForAll("keys") List<Bytes> before,
      @ForAll("keys") List<Bytes> meanwhile,
      @ForAll("ranges") KeyRange range,
      @ForAll @IntRange(min = 1, max = 8) int pageSize) {
    KvClient changing = clientOf(new LoneStore());
    before.forEach(key -> changing.put(key, key));
    List<Bytes> expected = before.stream().filter(range::contains).distinct().sorted().toList();
    Revision revision = Revision.of(1 + before.size());
    Scan scan = changing.scan(range, options -> options.pageSize(pageSize));

    List<Bytes> seen = new ArrayList<>();
    Iterator<Bytes> changes = meanwhile.iterator();
    for (KeyValue kv : scan) {
      seen.add(kv.key());
      assertThat(kv.value()).isEqualTo(kv.key());
      if (changes.hasNext()) {
        changing.delete(kv.key());
        changing.put(changes.next(), Bytes.utf8("too late"));
      }
    }

    assertThat(seen).isEqualTo(expected);
    assertThat(scan.revision()).isEqualTo(revision);
    assertThat(scan).extracting(KeyValue::key).isEqualTo(expected);
  }

  @Provide
  Arbitrary<List<Bytes>> keys() {
    return key().list().ofMaxSize(30);
  }

  @Provide
  Arbitrary<KeyRange> ranges() {
    return Arbitraries.oneOf(
        key().map(KeyRange::key),
        key().map(KeyRange::prefix),
        key().map(KeyRange::from),
        key().map(start -> KeyRange.interval(start, start.append(Bytes.of((byte) 0)))),
        key().map(start -> KeyRange.interval(start, start.append(Bytes.of((byte) 'a', (byte) 1)))),
        Arbitraries.just(KeyRange.all()));
  }

  private static Arbitrary<Bytes> key() {
    return Arbitraries.of((byte) 0, (byte) 'a', (byte) 0xff)
        .array(byte[].class)
        .ofMinSize(1)
        .ofMaxSize(4)
        .map(Bytes::of);
  }

  @Test
  void readsTheNextPageAfterTheLastKeyAtTheFirstPagesRevision() {
    long revision = put("k1", "k2", "k3").value();

    assertThat(names(kv.scan(KeyRange.prefix("k"), scan -> scan.pageSize(2).keysOnly())))
        .containsExactly("k1", "k2", "k3");

    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(Samples.utf8("k"))
            .setRangeEnd(Samples.utf8("l"))
            .setLimit(2)
            .setKeysOnly(true)
            .build();
    RangeRequest second =
        first.toBuilder().setKey(Samples.utf8("k2\0")).setRevision(revision).build();
    assertThat(asked).containsExactly(first, second);
  }

  @Test
  void readsLargerPagesIfTheFirstOneIsSmall() {
    String[] keys =
        IntStream.range(0, 1_000).mapToObj(i -> "%04d".formatted(i)).toArray(String[]::new);
    put(keys);

    assertThat(names(kv.scan(KeyRange.all()))).containsExactly(keys);

    assertThat(asked).hasSizeLessThan(10);
    assertThat(asked.get(0).getLimit()).isEqualTo(100);
  }

  @Test
  void readsSmallerPagesOfLargeValues() {
    Bytes large = Bytes.of(new byte[256 << 10]);
    for (int i = 0; i < 120; i++) {
      kv.put(Bytes.utf8("%04d".formatted(i)), large);
    }

    assertThat(names(kv.scan(KeyRange.all()))).hasSize(120);

    assertThat(asked).extracting(RangeRequest::getLimit).containsExactly(100L, 31L);
  }

  @Test
  void readsAPageOnlyWhenItIsNeeded() {
    put("a", "b", "c");

    Iterator<KeyValue> keys = kv.scan(KeyRange.all(), scan -> scan.pageSize(1)).iterator();

    assertThat(keys.next().key()).isEqualTo(Bytes.utf8("a"));
    assertThat(asked).hasSize(1);
    assertThat(keys.hasNext()).isTrue();
    assertThat(asked).hasSize(2);
  }

  @Test
  void readsNoEmptyPageAtTheEnd() {
    put("a", "b");

    assertThat(names(kv.scan(KeyRange.all(), scan -> scan.pageSize(2)))).hasSize(2);

    assertThat(asked).hasSize(1);
  }

  @Test
  void readsAnOlderRevision() {
    Revision old = put("a", "b");
    put("c");

    Scan scan = kv.scan(KeyRange.all(), options -> options.pageSize(1).revision(old));

    assertThat(names(scan)).containsExactly("a", "b");
    assertThat(scan.revision()).isEqualTo(old);
  }

  @Test
  void canBeIteratedAgainAtTheSameRevision() {
    put("a", "b", "c");
    Scan scan = kv.scan(KeyRange.all(), options -> options.pageSize(2));
    names(scan);

    put("d");

    assertThat(names(scan)).containsExactly("a", "b", "c");
    assertThat(scan.stream().map(kv -> kv.key().utf8())).containsExactly("a", "b", "c");
  }

  @Test
  void findsNothingInAnEmptyRange() {
    Scan scan = kv.scan(KeyRange.prefix("k"));

    assertThat(scan).isEmpty();
    assertThatThrownBy(() -> scan.iterator().next()).isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void anAsyncScanReturnsSuccessivePagesAtOneRevision() {
    put("a", "b", "c");

    ScanPage first = kv.async().scan(KeyRange.all(), scan -> scan.pageSize(2)).join();
    put("d");
    ScanPage second = first.next().join();

    assertThat(names(first.kvs())).containsExactly("a", "b");
    assertThat(first.isLast()).isFalse();
    assertThat(names(second.kvs())).containsExactly("c");
    assertThat(second.isLast()).isTrue();
    assertThat(second.revision()).isEqualTo(first.revision());
    assertThatThrownBy(second::next)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("next must not be called on the last page of a scan; check isLast() first");
  }

  @Test
  void failsOnAnEmptyPageThatClaimsMoreKeys() {
    var calls = new FakeKvCalls(request -> RangeResponse.newBuilder().setMore(true).build());

    assertThatThrownBy(() -> new KvClient(calls, Namespace.ROOT, Guards.NONE).scan(KeyRange.all()))
        .isInstanceOfSatisfying(
            EtcdException.class,
            failure -> assertThat(failure.code()).isEqualTo(Code.MALFORMED_RESPONSE))
        .hasMessageStartingWith("scan: a page without keys is not the last one");
  }

  /** Returns a client for 10,000 keys, whose server's responses pass through {@code server}. */
  private KvClient clientOfManyKeys(BiFunction<RangeRequest, RangeResponse, RangeResponse> server) {
    ModelStore store = new ModelStore();
    store.put(IntStream.range(0, 10_000).mapToObj("k%04d"::formatted).toArray(String[]::new));
    Function<Object, Object> answer =
        request -> {
          RangeRequest read = (RangeRequest) request;
          asked.add(read);
          return server.apply(read, store.answer(read));
        };
    return new KvClient(new FakeKvCalls(answer), Namespace.ROOT, Guards.NONE);
  }

  @Test
  void asksForAtMost400ValuesUnlessThePageSizeIsSet() {
    KvClient many = clientOfManyKeys((request, response) -> response);

    assertThat(many.scan(KeyRange.all())).hasSize(10_000);
    assertThat(asked).extracting(RangeRequest::getLimit).containsOnly(100L, 400L);

    assertThat(many.scan(KeyRange.all(), scan -> scan.pageSize(1_000))).hasSize(10_000);
    assertThat(asked.get(asked.size() - 1).getLimit()).isEqualTo(1_000);
  }

  @Test
  void requestsOnePageAtATimeIfThreeWouldTakeTooMuchMemory() {
    ByteString large = ByteString.copyFrom(new byte[10_000]);
    KvClient many =
        clientOfManyKeys(
            (request, response) -> {
              RangeResponse.Builder padded = response.toBuilder();
              padded.getKvsBuilderList().forEach(found -> found.setValue(large));
              return padded.build();
            });

    ScanPage second = many.async().scan(KeyRange.all()).join().next().join();

    assertThat(second.kvs()).hasSize(400);
    assertThat(asked).hasSize(2);
  }

  @Test
  void returnsAllKeysBeforeAPageThatCannotBeRead() {
    KvClient many =
        clientOfManyKeys(
            (request, response) -> {
              if (response.getKvsList().stream()
                  .anyMatch(found -> found.getKey().equals(Samples.utf8("k7000")))) {
                throw FakeWatchServer.failure(Code.RESPONSE_TOO_LARGE);
              }
              return response;
            });
    List<KeyValue> seen = new ArrayList<>();

    assertThatThrownBy(() -> many.scan(KeyRange.all()).forEach(seen::add))
        .isInstanceOfSatisfying(
            EtcdException.class,
            failure -> assertThat(failure.code()).isEqualTo(Code.RESPONSE_TOO_LARGE));
    assertThat(seen).hasSize(7_000);
  }

  /** Older versions of kine derive a prefix from the range end, and so miss keys in a section. */
  @Test
  void failsInsteadOfSkippingKeysIfTheServerSupportsOnlyPrefixes() {
    KvClient many =
        clientOfManyKeys(
            (request, response) ->
                request.getRangeEnd().equals(Samples.utf8("l"))
                    ? response
                    : response.toBuilder().clearKvs().clearCount().clearMore().build());

    assertThatThrownBy(() -> names(many.scan(KeyRange.prefix("k"))))
        .hasMessageStartingWith("scan: the pages do not add up to the number of keys in the range");
  }

  @Test
  void rejectsAPageSizeOfZero() {
    assertThatThrownBy(() -> kv.scan(KeyRange.all(), scan -> scan.pageSize(0)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("pageSize must be at least 1, but was 0");
  }
}
