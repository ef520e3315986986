package dev.rondo.etcd.benchmarks.ibm;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.KvStoreClient;
import com.ibm.etcd.client.kv.KvClient;
import dev.rondo.etcd.benchmarks.cost.CostWorker;
import dev.rondo.etcd.benchmarks.cost.Sample;
import dev.rondo.etcd.benchmarks.cost.Target;
import java.util.function.ToIntFunction;

/** IBM's etcd-java with its default settings. */
public final class IbmTarget implements Target {
  private final ByteString key;
  private final ByteString value;
  private final KvClient kv;

  IbmTarget(KvClient kv, byte[] key, byte[] value) {
    this.key = ByteString.copyFrom(key);
    this.value = ByteString.copyFrom(value);
    this.kv = kv;
  }

  private static IbmTarget open(int port) {
    KvStoreClient client = EtcdClient.forEndpoint("127.0.0.1", port).withPlainText().build();
    return new IbmTarget(client.getKvClient(), Sample.key(), Sample.value());
  }

  public static void main(String[] arguments) {
    CostWorker.serve(arguments, IbmTarget::open);
  }

  @Override
  public int get() {
    return valueSize(kv.get(key).sync());
  }

  @Override
  public void put() {
    kv.put(key, value).sync();
  }

  @Override
  public void get(CompletionListener completionListener) {
    Futures.addCallback(
        kv.get(key).async(),
        new Reporting<>(completionListener, IbmTarget::valueSize),
        MoreExecutors.directExecutor());
  }

  @Override
  public void put(CompletionListener completionListener) {
    Futures.addCallback(
        kv.put(key, value).async(),
        new Reporting<>(completionListener, response -> 0),
        MoreExecutors.directExecutor());
  }

  private static int valueSize(RangeResponse response) {
    return response.getKvs(0).getValue().size();
  }

  /** Notifies the load generator when a call has ended. */
  private record Reporting<R>(CompletionListener ending, ToIntFunction<R> size)
      implements FutureCallback<R> {
    @Override
    public void onSuccess(R response) {
      ending.ended(size.applyAsInt(response), null);
    }

    @Override
    public void onFailure(Throwable failure) {
      ending.ended(0, failure);
    }
  }
}
