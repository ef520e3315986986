package dev.rondo.etcd.benchmarks.ibm;

import static com.ibm.etcd.client.KeyUtils.bs;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.TxnResponse;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.FluentRequest;
import com.ibm.etcd.client.KeyUtils;
import com.ibm.etcd.client.kv.KvClient;
import com.ibm.etcd.client.kv.KvClient.FluentTxnOps;
import com.ibm.etcd.client.utils.RangeCache;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.DataSet;
import dev.rondo.etcd.benchmarks.load.Job;
import dev.rondo.etcd.benchmarks.load.Job.Api;
import dev.rondo.etcd.benchmarks.load.Job.BlockingCall;
import dev.rondo.etcd.benchmarks.load.Job.Call;
import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * IBM's etcd-java with all endpoints and its default settings, but no limit on the size of a
 * response. It chooses one of the members.
 */
public final class IbmUnderLoad implements LoadClient {
  private final EtcdClient client;
  private final KvClient kv;

  private IbmUnderLoad(List<String> endpoints) {
    List<String> addresses =
        endpoints.stream().map(endpoint -> URI.create(endpoint).getAuthority()).toList();
    client =
        EtcdClient.forEndpoints(addresses)
            .withPlainText()
            .withMaxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    kv = client.getKvClient();
  }

  public static void main(String[] arguments) {
    LoadWorker.serve(arguments, IbmUnderLoad::new);
  }

  @Override
  public Target target(byte[] key, byte[] value) {
    return new IbmTarget(kv, key, value);
  }

  @Override
  public @Nullable Call call(Job job, int caller) {
    DataSet data = job.data();
    ByteString prefix = bs(data.prefix());
    ByteString key = bs(data.key(caller));
    ByteString value = bs(data.value());
    BiConsumer<FluentTxnOps<?>, String> put =
        (txn, each) -> txn.put(kv.put(bs(each), value).asRequest());
    Api api = job.api();
    if (api == Api.TYPED) {
      return null;
    }
    return switch (job.feature()) {
      case GET -> request(api, () -> kv.get(key), RangeResponse::getKvsCount);
      case PUT -> request(api, () -> kv.put(key, value), result -> 1);
      case DELETE -> request(api, () -> kv.delete(bs("missing")), gone -> (int) gone.getDeleted());
      case TRANSACT -> onlyBlocking(api, () -> rewrite(key));
      case GRANT -> request(api, () -> client.getLeaseClient().grant(Job.TTL_SECONDS), lease -> 1);
      case TXN, WATCH -> {
        List<String> keys = data.keys();
        yield request(
            api,
            () -> withEach(kv.txnIf().exists(key).then(), keys, put),
            TxnResponse::getResponsesCount);
      }
      case GET_ALL -> inGroups(api, data, (txn, each) -> txn.get(kv.get(bs(each)).asRequest()));
      case PUT_ALL -> inGroups(api, data, put);
      case RANGE, SCAN -> request(api, () -> kv.get(prefix).asPrefix(), RangeResponse::getKvsCount);
      case PAGED_SCAN -> onlyBlocking(api, () -> pages(prefix));
      case CHILDREN ->
          request(
              api,
              () -> kv.get(prefix).asPrefix().keysOnly(),
              found ->
                  data.childrenAmong(
                      found.getKvsList().stream()
                          .map(each -> each.getKey().toStringUtf8())
                          .toList()));
      case CACHE ->
          onlyBlocking(
              api,
              () -> {
                try (RangeCache cache = new RangeCache(client, prefix)) {
                  cache.start().get();
                  return cache.size();
                }
              });
    };
  }

  private static <R> Call request(
      Api api, Supplier<FluentRequest<?, ?, R>> request, Function<R, Integer> count) {
    if (api == Api.BLOCKING) {
      return BlockingCall.of(() -> count.apply(request.get().sync()));
    }
    return () -> {
      CompletableFuture<Integer> result = new CompletableFuture<>();
      ListenableFuture<R> response = request.get().async();
      return result.completeAsync(
          () -> count.apply(Futures.getUnchecked(response)),
          task -> response.addListener(task, Runnable::run));
    };
  }

  private static @Nullable Call onlyBlocking(Api api, BlockingCall call) {
    return api == Api.BLOCKING ? BlockingCall.of(call) : null;
  }

  private static FluentTxnOps<?> withEach(
      FluentTxnOps<?> txn, List<String> keys, BiConsumer<FluentTxnOps<?>, String> operation) {
    keys.forEach(key -> operation.accept(txn, key));
    return txn;
  }

  /** Sends one transaction for each group of keys, all at once. */
  private @Nullable Call inGroups(
      Api api, DataSet data, BiConsumer<FluentTxnOps<?>, String> operation) {
    List<List<String>> groups = data.groups();
    return onlyBlocking(
        api,
        () -> {
          List<ListenableFuture<TxnResponse>> sent =
              groups.stream().map(keys -> withEach(kv.batch(), keys, operation).async()).toList();
          return Futures.allAsList(sent).get().stream()
              .mapToInt(TxnResponse::getResponsesCount)
              .sum();
        });
  }

  private int rewrite(ByteString key) {
    while (true) {
      KeyValue read = kv.get(key).sync().getKvs(0);
      var unchanged = kv.txnIf().cmpEqual(key).mod(read.getModRevision());
      if (unchanged.then().put(kv.put(key, read.getValue()).asRequest()).sync().getSucceeded()) {
        return 1;
      }
    }
  }

  private int pages(ByteString prefix) {
    ByteString end = KeyUtils.plusOne(prefix);
    RangeResponse page = kv.get(prefix).rangeEnd(end).limit(Job.PAGE_SIZE).sync();
    long revision = page.getHeader().getRevision();
    int keys = page.getKvsCount();
    while (page.getMore()) {
      ByteString from = page.getKvs(page.getKvsCount() - 1).getKey().concat(KeyUtils.ZERO_BYTE);
      page = kv.get(from).rangeEnd(end).limit(Job.PAGE_SIZE).revision(revision).sync();
      keys += page.getKvsCount();
    }
    return keys;
  }

  @Override
  public AutoCloseable watch(Job job, IntConsumer events) throws Exception {
    KvClient.Watch watch =
        kv.watch(bs(job.data().prefix()))
            .asPrefix()
            .start(new IbmWatches.Updates((count, bytes) -> events.accept(count)));
    watch.get(30, TimeUnit.SECONDS);
    return watch;
  }

  @Override
  public long onlyMember() {
    return kv.get(ByteString.copyFromUtf8("any")).sync().getHeader().getMemberId();
  }
}
