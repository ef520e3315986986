package dev.rondo.etcd.integration.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.AsyncTypedKv;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedPage;
import dev.rondo.etcd.kv.typed.TypedPutResult;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.run.Smoke;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the typed view, blocking and asynchronous. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Smoke
class TypedKvTest {
  private record Stock(int count) {
    byte[] write() {
      return Integer.toString(count).getBytes(StandardCharsets.UTF_8);
    }

    static Stock read(byte[] bytes) throws IOException {
      String text = new String(bytes, StandardCharsets.UTF_8);
      if (!text.matches("\\d+")) {
        throw new IOException("no number: " + text);
      }
      return new Stock(Integer.parseInt(text));
    }

    static Stock oneMore(Optional<Stock> old) {
      return new Stock(old.map(Stock::count).orElse(0) + 1);
    }
  }

  private static final Codec<Stock> CODEC = Codec.ofBytes(Stock::write, Stock::read);
  private static final Stock ONE = new Stock(1);
  private static final Stock TWO = new Stock(2);

  private final SingleMember etcd;
  private final String namespace;
  private final KvClient kv;
  private final TypedKv<Stock> stock;

  TypedKvTest(SingleMember etcd) {
    this.etcd = etcd;
    this.namespace = etcd.newPrefix();
    this.kv = etcd.kv().namespace(namespace);
    this.stock = kv.typed("stock/", CODEC);
  }

  @Test
  void writesReadsAndDeletesUnderItsPrefix() {
    Revision written = stock.put("apple", ONE).header().revision();

    assertThat(kv.get("stock/apple").orElseThrow().value().utf8()).isEqualTo("1");
    assertThat(stock.get("apple")).contains(ONE);
    assertThat(stock.getEntry("apple"))
        .contains(new TypedEntry<>("apple", ONE, written, LeaseId.NONE));
    assertThat(stock.delete("apple")).isTrue();
    assertThat(stock.delete("apple")).isFalse();
    assertThat(stock.get("apple")).isEmpty();
  }

  @Test
  void aConditionThatFailsReturnsTheDecodedValue() {
    TypedPutResult<Stock> first = stock.putIfAbsent("apple", ONE);

    TypedPutResult<Stock> second = stock.putIfAbsent("apple", TWO);
    TypedPutResult<Stock> swapped = stock.compareAndSet("apple", first.revision(), TWO);
    TypedPutResult<Stock> late = stock.compareAndSet("apple", first.revision(), ONE);

    assertThat(List.of(first, second, swapped, late))
        .map(TypedPutResult::succeeded)
        .containsExactly(true, false, true, false);
    assertThat(second.existing().map(TypedEntry::value)).contains(ONE);
    assertThat(late.existing().map(TypedEntry::value)).contains(TWO);
  }

  @Test
  void concurrentUpdatesLoseNothingAndKeepTheLease() {
    LeaseId lease = etcd.leases().grant(Duration.ofMinutes(5)).id();
    stock.putIfAbsent("apple", ONE, lease);

    IntStream.range(0, 20)
        .mapToObj(i -> stock.async().update("apple", Stock::oneMore))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(stock.update("apple", Stock::oneMore)).isEqualTo(new Stock(22));
    assertThat(stock.getEntry("apple").map(TypedEntry::lease)).contains(lease);
    assertThat(stock.update("pear", Stock::oneMore)).isEqualTo(ONE);
  }

  @Test
  void listsAndPagesHaveOnlyTheKeysOfTheView() {
    List.of("stock", "stock/", "stock0").forEach(stray -> kv.put(stray, "not of the view"));
    List.of("c", "a", "b").forEach(key -> stock.put(key, ONE));

    TypedPage<Stock> first = stock.page(2);
    TypedPage<Stock> second = stock.pageAfter(first.next().orElseThrow(), 2);

    assertThat(stock.list().keySet()).containsExactly("a", "b", "c");
    assertThat(first.values().keySet()).containsExactly("a", "b");
    assertThat(second.values()).containsExactly(entry("c", ONE));
    assertThat(second.next()).isEmpty();
    assertThat(stock.pageAfter("z", 2).values()).isEmpty();
  }

  @Test
  void theAsynchronousViewHasTheSameResults() {
    AsyncTypedKv<Stock> async = kv.async().typed("stock/", CODEC);

    Revision created = async.putIfAbsent("a", ONE).join().revision();
    async.put("b", ONE).join();

    assertThat(async.compareAndSet("a", created, TWO).join().succeeded()).isTrue();
    assertThat(async.get("a").join()).contains(TWO);
    assertThat(async.getEntry("a").join()).isEqualTo(stock.getEntry("a"));
    assertThat(async.page(1).join().next()).contains("a");
    assertThat(async.pageAfter("a", 1).join().values()).containsOnlyKeys("b");
    try (TypedCache<Stock> cache = async.cache().join()) {
      assertThat(cache.values()).isEqualTo(stock.list());
    }
    assertThat(async.delete("a").join()).isTrue();
  }

  @Test
  void aListOfSeveralPagesIsComplete() {
    kv.putAll(
        IntStream.range(0, 2_500)
            .mapToObj(i -> Map.entry(Bytes.utf8("stock/" + i), CODEC.encode(ONE)))
            .toList());

    assertThat(stock.async().list().join()).hasSize(2_500).containsExactlyEntriesOf(stock.list());
  }

  @Test
  void aBadValueIsReportedWithItsWholeKey() {
    kv.put("stock/bad", "a secret");

    var failure = catchThrowableOfType(DecodingException.class, () -> stock.get("bad"));

    assertThat(failure.key()).contains(Bytes.utf8("stock/bad"));
    assertThat(failure)
        .hasMessageContaining("stock/bad")
        .hasMessageContaining("IOException")
        .hasMessageNotContaining("secret")
        .hasNoCause();
    assertThat(failure.thrown()).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> stock.update("bad", Stock::oneMore))
        .isInstanceOf(DecodingException.class);
    assertThatThrownBy(stock::list).isInstanceOf(DecodingException.class);
    assertThatThrownBy(() -> stock.async().get("bad").join())
        .hasCauseInstanceOf(DecodingException.class);
  }

  @Test
  void listsAndPagesCanSkipBadValues() {
    kv.put("stock/bad", "many");
    stock.put("good", ONE);
    List<DecodingException> skipped = new CopyOnWriteArrayList<>();
    TypedKv<Stock> tolerant = stock.skippingUndecodable(skipped::add);

    assertThat(tolerant.list()).containsOnlyKeys("good");
    assertThat(tolerant.async().list().join()).containsOnlyKeys("good");
    assertThat(tolerant.page(1).next()).contains("bad");
    assertThat(skipped).hasSize(3);
  }

  @Test
  void aNonUtf8KeyIsReportedAndDoesNotMakePagingLoop() {
    stock.put("a", ONE);
    kv.put(Bytes.utf8("stock/").append(Bytes.of((byte) 0xfe)), CODEC.encode(ONE));
    kv.put(Bytes.utf8("stock/").append(Bytes.of((byte) 0xff)), CODEC.encode(ONE));
    TypedKv<Stock> tolerant = stock.skippingUndecodable(skipped -> {});

    assertThatThrownBy(stock::list)
        .hasMessageContaining("stock/\\xfe")
        .hasMessageContaining("the key is not UTF-8");
    assertThat(tolerant.list()).containsOnlyKeys("a");
    assertThat(tolerant.page(2).next()).contains("a");
    assertThatThrownBy(() -> tolerant.pageAfter("a", 1)).isInstanceOf(DecodingException.class);
    assertThatThrownBy(() -> stock.put("\ud800", ONE)).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> stock.get("a\udc00b")).hasMessageContaining("surrogate");
    assertThat(stock.get("\ud83d\ude00")).isEmpty();
  }

  @Test
  void anErrorThrownByTheCodecAffectsOnlyThatValue() {
    Codec<String> deep =
        Codec.of(
            Bytes::utf8,
            bytes -> {
              if (bytes.isEmpty()) {
                throw new StackOverflowError();
              }
              return bytes.utf8();
            });
    TypedKv<String> view = kv.typed("deep/", deep);
    List<String> heard = new CopyOnWriteArrayList<>();
    view.watch(change -> heard.add(change.key()));

    kv.txn(Txn.of(Op.put("deep/a", ""), Op.put("deep/b", "good")));

    await().until(() -> heard.equals(List.of("b")));
    assertThatThrownBy(() -> view.get("a")).hasMessageContaining("StackOverflowError");
    try (TypedCache<String> cache = view.cache()) {
      assertThat(cache.get("b")).contains("good");
      assertThatThrownBy(() -> cache.get("a")).hasMessageContaining("StackOverflowError");
    }
  }

  @Test
  void aCacheThatIsClosedOrHasEndedReleasesItsValues() {
    stock.put("a", ONE);
    TypedCache<Stock> closed = stock.cache();
    TypedCache<Stock> ended = stock.cache(options -> options.maxKeys(1));
    ended.onChange(change -> {});
    List<WeakReference<Stock>> values =
        List.of(
            new WeakReference<>(closed.get("a").orElseThrow()),
            new WeakReference<>(ended.get("a").orElseThrow()));

    closed.close();
    stock.put("b", TWO);

    await()
        .untilAsserted(
            () -> {
              System.gc();
              assertThat(values).extracting(WeakReference::get).containsOnlyNulls();
            });
    assertThatThrownBy(() -> closed.get("a")).hasMessageContaining("the cache has been closed");
    assertThat(closed.untyped().endException()).isEmpty();
    assertThatThrownBy(ended::values)
        .hasMessage(ended.untyped().endException().orElseThrow().getMessage());
  }

  @Test
  void aListenerThatClosesItsWatchOrCacheIsNotCalledAgain() {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    TypedKv<Stock> view = kv.with(call -> call.executor(executor)).typed("stock/", CODEC);
    List<String> heard = new CopyOnWriteArrayList<>();
    CompletableFuture<Watch> watch = new CompletableFuture<>();
    watch.complete(
        view.watch(
            change -> {
              heard.add("watch");
              watch.join().close();
            }));
    TypedCache<Stock> cache = view.cache();
    cache.onChange(
        change -> {
          heard.add("cache");
          cache.close();
        });

    kv.txn(Txn.of(Op.put("stock/a", "1"), Op.put("stock/b", "1")));

    await().until(() -> heard.size() >= 2);
    CompletableFuture.runAsync(() -> {}, executor).join(); // the batches have ended
    executor.shutdown();
    assertThat(heard).containsExactlyInAnyOrder("watch", "cache");
  }

  @Test
  void aWatchDeliversValuesAndDeletions() {
    List<TypedChange<Stock>> changes = new CopyOnWriteArrayList<>();
    Watch watch = stock.async().watch(changes::add).join();
    try (watch) {
      Revision put = stock.put("apple", ONE).header().revision();
      stock.delete("apple");

      await().until(() -> changes.size() == 2);
      assertThat(changes.get(0)).isEqualTo(new TypedChange<>("apple", Optional.of(ONE), put));
      assertThat(changes.get(1).isDelete()).isTrue();
    }
  }

  @Test
  void aCacheKeepsTheLastGoodValueOfAKeyUntilThatIsDeleted() {
    stock.put("apple", ONE);
    try (TypedCache<Stock> cache = stock.cache()) {
      cache.awaitRevision(kv.put("stock/apple", "many").header().revision());
      assertThat(cache.values()).containsExactly(entry("apple", ONE));

      stock.delete("apple");
      cache.awaitRevision(kv.put("stock/apple", "more").header().revision());
      assertThatThrownBy(() -> cache.get("apple")).isInstanceOf(DecodingException.class);

      cache.awaitRevision(stock.put("apple", TWO).header().revision());
      assertThat(cache.get("apple")).contains(TWO);
    }
  }

  @Test
  void aCacheIsStaleWhileItKeepsALastGoodValue() {
    stock.put("apple", ONE);
    stock.put("pear", ONE);
    List<CacheState> states = new CopyOnWriteArrayList<>();
    try (TypedCache<Stock> cache = stock.cache()) {
      cache.untyped().onStateChange(states::add);

      kv.put("stock/apple", "many");
      kv.put("stock/pear", "many");
      cache.awaitRevision(stock.put("apple", TWO).header().revision());

      assertThat(cache.values()).containsExactly(entry("apple", TWO), entry("pear", ONE));
      assertThat(cache.untyped().state()).isEqualTo(CacheState.STALE);
      await().until(() -> states.contains(CacheState.STALE));

      stock.delete("pear");

      await().until(() -> states.get(states.size() - 1) == CacheState.ACTIVE);
    }
  }

  @Test
  void aCacheWithoutAGoodValueFailsLikeTheView() {
    kv.put("stock/bad", "many");
    stock.put("good", ONE);
    List<DecodingException> skipped = new CopyOnWriteArrayList<>();
    var ofView = catchThrowableOfType(DecodingException.class, () -> stock.get("bad"));

    try (TypedCache<Stock> cache = stock.cache();
        TypedCache<Stock> tolerant = stock.skippingUndecodable(skipped::add).cache()) {
      assertThatThrownBy(() -> cache.get("bad")).hasMessage(ofView.getMessage());
      assertThatThrownBy(cache::values).hasMessage(ofView.getMessage());
      assertThat(cache.get("good")).contains(ONE);
      assertThat(tolerant.values()).containsOnlyKeys("good");
      assertThat(skipped).hasSize(1);
    }
  }

  @Test
  void aCacheDecodesOnceAndDoesNotWaitForABusyExecutor() {
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    ExecutorService busy = Executors.newSingleThreadExecutor();
    busy.execute(goOn::join);
    AtomicInteger decoded = new AtomicInteger();
    Codec<Stock> counting =
        Codec.of(
            CODEC::encode,
            bytes -> {
              decoded.incrementAndGet();
              return CODEC.decode(bytes);
            });
    List<Stock> heard = new CopyOnWriteArrayList<>();
    stock.put("apple", ONE);
    try (TypedCache<Stock> cache =
        kv.with(call -> call.executor(busy)).typed("stock/", counting).cache()) {
      stock.put("apple", TWO);
      cache.awaitRevision(kv.put("stock/apple", "many").header().revision());
      assertThat(cache.get("apple")).contains(TWO);
      cache.onChange(change -> heard.add(change.value().orElseThrow()));

      goOn.complete(true);

      await().until(() -> !heard.isEmpty());
      assertThat(cache.get("apple")).containsSame(heard.get(0));
      assertThat(decoded).hasValue(3);
    } finally {
      goOn.complete(true);
      busy.shutdown();
    }
  }

  @Test
  void theViewSendsTheSameRequestsAsTheClient() {
    List<Object> typed =
        requestsOf(
            client -> {
              TypedKv<Stock> view = client.typed("stock/", CODEC);
              view.put("a", ONE);
              view.get("a");
              view.putIfAbsent("a", TWO);
              view.compareAndSet("a", Revision.NONE, TWO);
              view.update("a", Stock::oneMore);
              view.list();
              view.page(5);
              view.delete("a");
              view.watch(change -> {});
              view.cache();
            });
    List<Object> plain =
        requestsOf(
            client -> {
              KeyRange all = KeyRange.prefix("stock/");
              client.put("stock/a", "1");
              client.get("stock/a");
              client.putIfAbsent("stock/a", "2");
              client.compareAndSet("stock/a", Revision.NONE, "2");
              client.transact(
                  transaction -> {
                    transaction.get("stock/a");
                    transaction.put("stock/a", "2");
                    return 2;
                  });
              client.scan(all);
              client.get(all, get -> get.limit(5));
              client.delete("stock/a");
              client.watch(all, batch -> {});
              client.cache(all);
            });

    assertThat(typed).hasSize(12).isEqualTo(plain);
  }

  /** Returns the classes of the requests for the keys of the view. */
  private List<Object> requestsOf(Consumer<KvClient> calls) {
    RequestCounter counter =
        RequestCounter.ofMessages(message -> message.toString().contains("stock/"));
    try (Etcd client =
        Etcd.builder()
            .endpoints(etcd.cluster().endpoints())
            .grpc(GrpcTuning.builder().interceptor(counter).build())
            .build()) {
      calls.accept(client.kv().namespace(namespace));
      return counter.messages().stream().<Object>map(Object::getClass).toList();
    }
  }

  @Test
  void invalidArgumentsAreReportedByName() {
    assertThatThrownBy(() -> kv.typed("", CODEC)).hasMessageStartingWith("prefix must");
    assertThatThrownBy(() -> stock.get("")).hasMessageStartingWith("key must");
    assertThatThrownBy(() -> stock.page(0)).hasMessageStartingWith("limit must");
    assertThatThrownBy(() -> stock.update("a", old -> null))
        .hasMessage(
            "change returned null; the function passed to update must return the new value");
  }
}
