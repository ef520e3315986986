package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import dev.rondo.etcd.kv.KvClient;
import java.util.List;
import java.util.Optional;

/**
 * Rondo with all endpoints and its default settings. The system properties {@code
 * benchmark.batching} and {@code benchmark.exactlyOnce} turn these two settings on, and {@link
 * Contestant#POLICY} may name another policy.
 */
public final class RondoUnderLoad {
  private RondoUnderLoad() {}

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
    KvClient kv = KvClient.over(builder.build());
    return (key, value) -> new RondoTarget(kv, key, value);
  }
}
