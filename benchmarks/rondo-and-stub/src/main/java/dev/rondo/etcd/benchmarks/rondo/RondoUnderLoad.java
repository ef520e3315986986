package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.LiveHeap;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.DataSet;
import dev.rondo.etcd.benchmarks.load.Job;
import dev.rondo.etcd.benchmarks.load.Job.Api;
import dev.rondo.etcd.benchmarks.load.Job.BlockingCall;
import dev.rondo.etcd.benchmarks.load.Job.Call;
import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rondo with all endpoints and its default settings. The system properties {@code
 * benchmark.batching} and {@code benchmark.exactlyOnce} turn these two settings on, and {@link
 * Contestant#POLICY} may name another policy.
 */
public final class RondoUnderLoad implements LoadClient {
  private static final Duration TTL = Duration.ofSeconds(Job.TTL_SECONDS);

  private final KvClient kv;
  private final LeaseClient leases;
  private volatile boolean measuresHeap;
  private volatile long heap;

  private RondoUnderLoad(Connection connection) {
    this.kv = KvClient.over(connection);
    this.leases = LeaseClient.over(connection);
  }

  public static void main(String[] arguments) {
    LoadWorker.serve(arguments, RondoUnderLoad::open);
  }

  private static LoadClient open(List<String> endpoints) {
    ConnectionBuilder<Connection> builder = Connection.builder().endpoints(endpoints);
    if (Boolean.getBoolean("benchmark.batching")) {
      builder.batching();
    }
    if (Boolean.getBoolean(Contestant.WRITES_EXACTLY_ONCE)) {
      builder.exactlyOnce();
    }
    Optional.ofNullable(System.getProperty(Contestant.POLICY))
        .map(PickPolicy::valueOf)
        .ifPresent(builder::policy);
    return new RondoUnderLoad(builder.build());
  }

  @Override
  public Target target(byte[] key, byte[] value) {
    return new RondoTarget(kv, key, value);
  }

  @Override
  public @Nullable Call call(Job job, int caller) {
    DataSet data = job.data();
    AsyncKvClient async = kv.async();
    TypedKv<String> typed = kv.typed(data.prefix(), Codec.utf8());
    KeyRange range = KeyRange.prefix(data.prefix());
    String name = data.name(caller);
    String text = data.value();
    Bytes key = Bytes.utf8(data.key(caller));
    Bytes value = Bytes.utf8(text);
    Api api = job.api();
    return switch (job.feature()) {
      case GET ->
          choose(
              api,
              () -> kv.get(key).isPresent() ? 1 : 0,
              () -> async.get(key).thenApply(found -> found.isPresent() ? 1 : 0),
              () -> typed.get(name).isPresent() ? 1 : 0);
      case PUT ->
          choose(
              api,
              () -> one(kv.put(key, value)),
              () -> async.put(key, value).thenApply(RondoUnderLoad::one),
              () -> one(typed.put(name, text)));
      case DELETE ->
          choose(
              api,
              () -> (int) kv.delete("missing").deleted(),
              () -> async.delete("missing").thenApply(result -> (int) result.deleted()),
              () -> typed.delete("missing") ? 1 : 0);
      case TRANSACT -> {
        Function<Transaction, Integer> rewrite =
            tx -> {
              tx.put(key, tx.get(key).orElseThrow().value());
              return 1;
            };
        yield choose(
            api,
            () -> kv.transact(rewrite),
            () -> async.transact(rewrite),
            () -> one(typed.update(name, Optional::orElseThrow)));
      }
      case GRANT ->
          choose(
              api,
              () -> one(leases.grant(TTL)),
              () -> leases.async().grant(TTL).thenApply(RondoUnderLoad::one),
              null);
      case TXN, WATCH -> {
        Txn txn =
            Txn.when(Compare.exists(key))
                .then(data.keys().stream().map(each -> Op.put(each, value)).toArray(Op[]::new));
        BlockingCall blocking = () -> kv.txn(txn).results().size();
        yield choose(
            api,
            blocking,
            () -> async.txn(txn).thenApply(result -> result.results().size()),
            job.feature() == Job.Feature.WATCH ? blocking : null);
      }
      case GET_ALL -> {
        List<String> keys = data.keys();
        yield choose(
            api, () -> kv.getAll(keys).size(), () -> async.getAll(keys).thenApply(Map::size), null);
      }
      case PUT_ALL -> {
        Map<String, String> entries =
            data.keys().stream().collect(Collectors.toMap(each -> each, each -> text));
        yield choose(
            api,
            () -> (int) kv.putAll(entries).count(),
            () -> async.putAll(entries).thenApply(result -> (int) result.count()),
            null);
      }
      case RANGE ->
          choose(
              api,
              () -> kv.get(range).kvs().size(),
              () -> async.get(range).thenApply(result -> result.kvs().size()),
              () -> typed.page(data.size()).values().size());
      case SCAN ->
          choose(
              api,
              () -> count(kv.scan(range), data),
              () -> count(async.scan(range), 0),
              () -> typed.list().size());
      case PAGED_SCAN ->
          choose(
              api,
              () -> count(kv.scan(range, scan -> scan.pageSize(Job.PAGE_SIZE)), data),
              () -> count(async.scan(range, scan -> scan.pageSize(Job.PAGE_SIZE)), 0),
              null);
      case CHILDREN ->
          choose(
              api,
              () -> held(kv.children(data.prefix())).size(),
              () -> async.children(data.prefix()).thenApply(List::size),
              null);
      case CACHE ->
          choose(
              api,
              () -> sizeAndClose(held(kv.cache(range, limits -> limits.maxKeys(data.size())))),
              () -> async.cache(range).thenApply(RondoUnderLoad::sizeAndClose),
              () -> {
                try (TypedCache<String> cache = typed.cache()) {
                  return cache.values().size();
                }
              });
    };
  }

  private static @Nullable Call choose(
      Api api, BlockingCall blocking, Call async, @Nullable BlockingCall typed) {
    return switch (api) {
      case BLOCKING -> BlockingCall.of(blocking);
      case ASYNC -> async;
      case TYPED -> typed == null ? null : BlockingCall.of(typed);
    };
  }

  private static int one(Object result) {
    return result == null ? 0 : 1;
  }

  private int count(Iterable<KeyValue> scan, DataSet data) throws InterruptedException {
    int keys = 0;
    for (KeyValue found : scan) {
      if (++keys == data.size() / 2) {
        held(found);
      }
    }
    return keys;
  }

  private static CompletableFuture<Integer> count(CompletableFuture<ScanPage> next, int before) {
    return next.thenCompose(
        page ->
            page.isLast()
                ? CompletableFuture.completedFuture(before + page.kvs().size())
                : count(page.next(), before + page.kvs().size()));
  }

  private static int sizeAndClose(KeyCache cache) {
    try (cache) {
      return cache.snapshot().map().size();
    }
  }

  /** Marks the moment at which {@link #heapDuring} measures. */
  private <T> T held(T data) throws InterruptedException {
    if (measuresHeap) {
      heap = LiveHeap.bytes();
    }
    return data;
  }

  @Override
  public long heapDuring(Job job) throws Exception {
    measuresHeap = true;
    Objects.requireNonNull(call(job, 0)).start().get();
    measuresHeap = false;
    return heap;
  }

  @Override
  public AutoCloseable watch(Job job, IntConsumer events) {
    KeyRange range = KeyRange.prefix(job.data().prefix());
    return switch (job.api()) {
      case ASYNC -> kv.watch(range, batch -> events.accept(batch.events().size()));
      case TYPED -> kv.typed(job.data().prefix(), Codec.utf8()).watch(change -> events.accept(1));
      case BLOCKING -> {
        WatchIterator batches = kv.watchIterator(range);
        new Thread(() -> batches.forEachRemaining(batch -> events.accept(batch.events().size())))
            .start();
        yield batches;
      }
    };
  }
}
