package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.GroupWorker;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Rondo with its default settings, which include the timeout of {@link #LIMIT}. The system
 * properties {@link Contestant#POLICY}, {@link Contestant#HEARTBEAT_MILLIS} and {@link
 * Contestant#WRITES_EXACTLY_ONCE} change them.
 */
public final class RondoUnderFaults implements FaultTarget {
  private final Connection connection;
  private final KvClient kv;

  private RondoUnderFaults(ClientAccess access) {
    ConnectionBuilder<Connection> builder = Connection.builder();
    if (Boolean.getBoolean(Contestant.WRITES_EXACTLY_ONCE)) {
      builder.exactlyOnce();
    }
    access.dnsServer().ifPresent(builder::dnsServers);
    access.user().ifPresent(user -> builder.user(user, user));
    access.ca().ifPresent(file -> builder.tls(Tls.builder().trust(file).build()));
    Optional.ofNullable(System.getProperty(Contestant.POLICY))
        .map(PickPolicy::valueOf)
        .ifPresent(builder::policy);
    Optional.ofNullable(Long.getLong(Contestant.HEARTBEAT_MILLIS))
        .map(Duration::ofMillis)
        .ifPresent(builder::heartbeat);
    connection = builder.endpoints(access.endpoints()).build();
    kv = KvClient.over(connection);
  }

  public static void main(String[] arguments) {
    GroupWorker.serve(RondoUnderFaults::new);
  }

  @Override
  public CompletableFuture<Long> read(String key, boolean isSerializable) {
    KeyRange range = KeyRange.key(key);
    var found =
        isSerializable ? kv.async().get(range, get -> get.serializable()) : kv.async().get(range);
    return found.thenApply(result -> result.header().memberId().value());
  }

  @Override
  public CompletableFuture<Long> write(String key, String value) {
    return kv.async().put(key, value).thenApply(result -> result.header().memberId().value());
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
  public void keep(String key, Duration ttl) {
    KeptLease lease = LeaseClient.over(connection).keep(ttl);
    kv.put(key, "", put -> put.lease(lease.id()));
  }

  @Override
  public void hold(String lock, Duration ttl) {
    var unused = CoordinationClient.over(connection).withTtl(ttl).lock(lock).acquire(LIMIT);
  }

  @Override
  public void close() {
    connection.close();
  }
}
