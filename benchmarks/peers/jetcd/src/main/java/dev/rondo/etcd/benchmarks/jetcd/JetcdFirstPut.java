package dev.rondo.etcd.benchmarks.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.benchmarks.Worker;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.util.List;

/** jetcd with all endpoints and its default settings. */
public final class JetcdFirstPut {
  private JetcdFirstPut() {}

  /** Puts a key, and stays idle until standard input ends. */
  public static void main(String[] endpoints) {
    Worker.serve(
        () -> {
          KV kv = Client.builder().endpoints(endpoints).build().getKVClient();
          kv.put(ByteSequence.from("key", UTF_8), ByteSequence.from("value", UTF_8)).get();
          return command -> List.of();
        });
  }
}
