package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.FaultWorker;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rondo with its default settings, which include the timeout of {@link #LIMIT}. The system property
 * {@link Contestant#POLICY} may name another policy, and {@link Contestant#HEARTBEAT_MILLIS}
 * another heartbeat.
 */
public final class RondoUnderFaults implements FaultTarget {
  private final Connection connection;
  private final KvClient kv;

  RondoUnderFaults(
      ConnectionBuilder<Connection> builder, List<String> endpoints, Optional<Path> ca) {
    ca.ifPresent(file -> builder.tls(Tls.builder().trust(file).build()));
    Optional.ofNullable(System.getProperty(Contestant.POLICY))
        .map(PickPolicy::valueOf)
        .ifPresent(builder::policy);
    Optional.ofNullable(Long.getLong(Contestant.HEARTBEAT_MILLIS))
        .map(Duration::ofMillis)
        .ifPresent(builder::heartbeat);
    connection = builder.endpoints(endpoints).build();
    kv = KvClient.over(connection);
  }

  Connection connection() {
    return connection;
  }

  public static void main(String[] arguments) {
    FaultWorker.serve(
        arguments, (endpoints, ca) -> new RondoUnderFaults(Connection.builder(), endpoints, ca));
  }

  @Override
  public long read(String key) {
    return kv.get(KeyRange.key(key)).header().memberId().value();
  }

  @Override
  public long readSerializable(String key) {
    return kv.get(KeyRange.key(key), get -> get.serializable()).header().memberId().value();
  }

  @Override
  public long write(String key, String value) {
    return kv.put(Bytes.utf8(key), Bytes.utf8(value)).header().memberId().value();
  }

  @Override
  public void watch(String key, Consumer<String> values) {
    kv.watch(
        KeyRange.key(key),
        batch -> {
          for (WatchEvent event : batch.events()) {
            if (event instanceof WatchEvent.Put put) {
              values.accept(put.kv().value().utf8());
            }
          }
        });
  }

  @Override
  public boolean isUnknown(Exception failure) {
    return failure instanceof OutcomeUnknownException;
  }
}
