package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.benchmarks.cost.CostWorker;
import dev.rondo.etcd.benchmarks.cost.Sample;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import java.time.Duration;
import java.util.function.Consumer;

/** Rondo with its default settings. */
public final class RondoTarget implements Target {
  private final Bytes key;
  private final Bytes value;
  private final KvClient kv;
  private final AsyncKvClient async;

  RondoTarget(KvClient kv, byte[] key, byte[] value) {
    this.key = Bytes.of(key);
    this.value = Bytes.of(value);
    this.kv = kv;
    this.async = kv.async();
  }

  static RondoTarget open(int port, Consumer<Connection> setUp) {
    Connection connection = Connection.builder().endpoints("http://127.0.0.1:" + port).build();
    setUp.accept(connection);
    connection.awaitReady(Duration.ofSeconds(10));
    return new RondoTarget(KvClient.over(connection), Sample.key(), Sample.value());
  }

  public static void main(String[] arguments) {
    CostWorker.serve(arguments, port -> open(port, connection -> {}));
  }

  @Override
  public int get() {
    return kv.get(key).orElseThrow().value().size();
  }

  @Override
  public void put() {
    var unused = kv.put(key, value);
  }

  @Override
  public void get(CompletionListener completionListener) {
    var unused =
        async
            .get(key)
            .whenComplete(
                (found, failure) ->
                    completionListener.ended(
                        failure == null ? found.orElseThrow().value().size() : 0, failure));
  }

  @Override
  public void put(CompletionListener completionListener) {
    var unused =
        async.put(key, value).whenComplete((done, failure) -> completionListener.ended(0, failure));
  }
}
