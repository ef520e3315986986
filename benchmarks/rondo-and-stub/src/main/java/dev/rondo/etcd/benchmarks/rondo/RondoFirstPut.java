package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.Worker;
import java.util.List;

/** Rondo with all endpoints and its default settings. */
public final class RondoFirstPut {
  private RondoFirstPut() {}

  /** Puts a key, and stays idle until standard input ends. */
  public static void main(String[] endpoints) {
    Worker.serve(
        () -> {
          var unused = Etcd.builder().endpoints(endpoints).build().kv().put("key", "value");
          return command -> List.of();
        });
  }
}
