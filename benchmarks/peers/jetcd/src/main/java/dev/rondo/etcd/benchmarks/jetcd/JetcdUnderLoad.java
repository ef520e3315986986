package dev.rondo.etcd.benchmarks.jetcd;

import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.bytes;

import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.DataSet;
import dev.rondo.etcd.benchmarks.load.Job;
import dev.rondo.etcd.benchmarks.load.Job.BlockingCall;
import dev.rondo.etcd.benchmarks.load.Job.Call;
import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** jetcd with all endpoints and its default settings, but no limit on the size of a response. */
public final class JetcdUnderLoad implements LoadClient {
  private static final GetOption ALL = GetOption.builder().isPrefix(true).build();
  private static final GetOption KEYS =
      GetOption.builder().isPrefix(true).withKeysOnly(true).build();

  private final Client client;
  private final KV kv;

  private JetcdUnderLoad(List<String> endpoints) {
    client =
        Client.builder()
            .endpoints(endpoints.toArray(String[]::new))
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    kv = client.getKVClient();
  }

  public static void main(String[] arguments) {
    LoadWorker.serve(arguments, JetcdUnderLoad::new);
  }

  @Override
  public Target target(byte[] key, byte[] value) {
    return new JetcdTarget(kv, key, value);
  }

  /** jetcd has only futures. A blocking caller's thread waits for the future. */
  @Override
  public @Nullable Call call(Job job, int caller) {
    Call call = futureCall(job, caller);
    return switch (job.api()) {
      case ASYNC -> call;
      case BLOCKING -> BlockingCall.of(() -> call.start().get());
      case TYPED -> null;
    };
  }

  private Call futureCall(Job job, int caller) {
    DataSet data = job.data();
    ByteSequence prefix = bytes(data.prefix());
    ByteSequence key = bytes(data.key(caller));
    ByteSequence value = bytes(data.value());
    Function<String, Op> put = each -> Op.put(bytes(each), value, PutOption.DEFAULT);
    return switch (job.feature()) {
      case GET -> () -> kv.get(key).thenApply(found -> found.getKvs().size());
      case PUT -> () -> kv.put(key, value).thenApply(result -> 1);
      case DELETE -> () -> kv.delete(bytes("missing")).thenApply(gone -> (int) gone.getDeleted());
      case TRANSACT -> () -> rewrite(key);
      case GRANT -> () -> client.getLeaseClient().grant(Job.TTL_SECONDS).thenApply(lease -> 1);
      case TXN, WATCH -> {
        Cmp exists = new Cmp(key, Cmp.Op.GREATER, CmpTarget.version(0));
        Op[] puts = data.keys().stream().map(put).toArray(Op[]::new);
        yield () ->
            kv.txn().If(exists).Then(puts).commit().thenApply(txn -> txn.getPutResponses().size());
      }
      case GET_ALL ->
          inGroups(
              data,
              each -> Op.get(bytes(each), GetOption.DEFAULT),
              txn -> txn.getGetResponses().stream().mapToInt(get -> get.getKvs().size()).sum());
      case PUT_ALL -> inGroups(data, put, txn -> txn.getPutResponses().size());
      case RANGE, SCAN -> () -> kv.get(prefix, ALL).thenApply(found -> found.getKvs().size());
      case PAGED_SCAN -> () -> pages(prefix, OptionsUtil.prefixEndOf(prefix), 0, 0);
      case CHILDREN ->
          () ->
              kv.get(prefix, KEYS)
                  .thenApply(found -> found.getKvs().stream().map(each -> each.getKey().toString()))
                  .thenApply(keys -> data.childrenAmong(keys.toList()));
      case CACHE -> () -> kv.get(prefix, ALL).thenCompose(found -> cache(prefix, found));
    };
  }

  private CompletableFuture<Integer> rewrite(ByteSequence key) {
    return kv.get(key)
        .thenApply(found -> found.getKvs().get(0))
        .thenCompose(
            read ->
                kv.txn()
                    .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(read.getModRevision())))
                    .Then(Op.put(key, read.getValue(), PutOption.DEFAULT))
                    .commit())
        .thenCompose(
            txn -> txn.isSucceeded() ? CompletableFuture.completedFuture(1) : rewrite(key));
  }

  /** Sends one transaction for each group of keys, all at once. */
  private Call inGroups(
      DataSet data, Function<String, Op> operation, Function<TxnResponse, Integer> count) {
    List<List<String>> groups = data.groups();
    return () ->
        groups.stream()
            .map(keys -> kv.txn().Then(keys.stream().map(operation).toArray(Op[]::new)).commit())
            .map(txn -> txn.thenApply(count))
            .reduce((one, other) -> one.thenCombine(other, Integer::sum))
            .orElseThrow();
  }

  private CompletableFuture<Integer> pages(
      ByteSequence from, ByteSequence end, long revision, int before) {
    GetOption page =
        GetOption.builder().withRange(end).withLimit(Job.PAGE_SIZE).withRevision(revision).build();
    return kv.get(from, page)
        .thenCompose(
            found -> {
              List<KeyValue> kvs = found.getKvs();
              return found.isMore()
                  ? pages(
                      kvs.get(kvs.size() - 1).getKey().concat(bytes("\0")),
                      end,
                      revision == 0 ? found.getHeader().getRevision() : revision,
                      before + kvs.size())
                  : CompletableFuture.completedFuture(before + kvs.size());
            });
  }

  private CompletableFuture<Integer> cache(ByteSequence prefix, GetResponse contents) {
    Map<String, KeyValue> map = new TreeMap<>();
    contents.getKvs().forEach(each -> map.put(each.getKey().toString(), each));
    return watch(prefix, contents.getHeader().getRevision() + 1, events -> {})
        .thenApplyAsync(
            watch -> {
              watch.close();
              return map.size();
            });
  }

  @Override
  public AutoCloseable watch(Job job, IntConsumer events) throws Exception {
    return watch(bytes(job.data().prefix()), 0, events).get(30, TimeUnit.SECONDS);
  }

  private CompletableFuture<Watch.Watcher> watch(
      ByteSequence prefix, long revision, IntConsumer events) {
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    Watch.Watcher watch =
        client
            .getWatchClient()
            .watch(
                prefix,
                WatchOption.builder()
                    .isPrefix(true)
                    .withRevision(revision)
                    .withCreateNotify(true)
                    .build(),
                response -> {
                  created.complete(true);
                  events.accept(response.getEvents().size());
                });
    return created.thenApply(exists -> watch);
  }
}
