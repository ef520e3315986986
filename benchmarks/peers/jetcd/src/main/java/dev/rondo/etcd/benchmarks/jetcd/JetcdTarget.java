package dev.rondo.etcd.benchmarks.jetcd;

import dev.rondo.etcd.benchmarks.cost.CostWorker;
import dev.rondo.etcd.benchmarks.cost.Sample;
import dev.rondo.etcd.benchmarks.cost.Target;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.GetResponse;
import java.util.concurrent.ExecutionException;

/** jetcd with its default settings. It has no blocking calls, so a caller waits for the future. */
public final class JetcdTarget implements Target {
  private final ByteSequence key;
  private final ByteSequence value;
  private final KV kv;

  JetcdTarget(KV kv, byte[] key, byte[] value) {
    this.key = ByteSequence.from(key);
    this.value = ByteSequence.from(value);
    this.kv = kv;
  }

  private static JetcdTarget open(int port) {
    Client client = Client.builder().endpoints("http://127.0.0.1:" + port).build();
    return new JetcdTarget(client.getKVClient(), Sample.key(), Sample.value());
  }

  public static void main(String[] arguments) {
    CostWorker.serve(arguments, JetcdTarget::open);
  }

  @Override
  public int get() throws ExecutionException, InterruptedException {
    return valueSize(kv.get(key).get());
  }

  @Override
  public void put() throws ExecutionException, InterruptedException {
    kv.put(key, value).get();
  }

  @Override
  public void get(CompletionListener completionListener) {
    kv.get(key)
        .whenComplete(
            (response, failure) ->
                completionListener.ended(failure == null ? valueSize(response) : 0, failure));
  }

  @Override
  public void put(CompletionListener completionListener) {
    kv.put(key, value).whenComplete((response, failure) -> completionListener.ended(0, failure));
  }

  private static int valueSize(GetResponse response) {
    return response.getKvs().get(0).getValue().size();
  }
}
