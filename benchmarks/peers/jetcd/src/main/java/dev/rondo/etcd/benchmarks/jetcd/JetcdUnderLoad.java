package dev.rondo.etcd.benchmarks.jetcd;

import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.util.List;

/** jetcd with all endpoints and its default settings. */
public final class JetcdUnderLoad {
  private JetcdUnderLoad() {}

  public static void main(String[] arguments) {
    LoadWorker.serve(arguments, JetcdUnderLoad::open);
  }

  private static LoadClient open(List<String> endpoints) {
    KV kv = Client.builder().endpoints(endpoints.toArray(String[]::new)).build().getKVClient();
    return (key, value) -> new JetcdTarget(kv, key, value);
  }
}
