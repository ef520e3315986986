package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.instances.FleetClient;
import dev.rondo.etcd.benchmarks.instances.FleetWorker;
import dev.rondo.etcd.benchmarks.instances.FleetWorkload;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Rondo with its defaults, as one client of a fleet. {@link Contestant#HEARTBEAT_MILLIS} may name
 * another heartbeat, and {@link FleetWorker#LIVENESS_MILLIS} other times for probes.
 */
public final class RondoInFleet implements FleetClient {
  private final Connection connection;
  private final AsyncKvClient kv;

  private RondoInFleet(List<String> endpoints) {
    ConnectionBuilder<Connection> builder =
        Connection.builder().endpoints(endpoints).user(FleetWorkload.USER, FleetWorkload.USER);
    property(Contestant.HEARTBEAT_MILLIS).ifPresent(builder::heartbeat);
    property(FleetWorker.LIVENESS_MILLIS).ifPresent(time -> builder.liveness(time, time));
    connection = builder.build();
    kv = KvClient.over(connection).async();
  }

  private static Optional<Duration> property(String name) {
    return Optional.ofNullable(Long.getLong(name)).map(Duration::ofMillis);
  }

  public static void main(String[] endpoints) {
    FleetWorker.serve(() -> new RondoInFleet(List.of(endpoints)));
  }

  @Override
  public void start(String id, Consumer<String> markers) {
    var unused =
        kv.cache(KeyRange.prefix(FleetWorkload.CONFIG), CacheOptions::keepTrying)
            .thenAccept(cache -> cache.onChange(new MarkerListener(cache, markers)));
    CoordinationClient.over(connection)
        .registry(FleetWorkload.REGISTRY, Codec.utf8())
        .withTtl(FleetWorkload.TTL)
        .register(FleetWorkload.SERVICE, id, id);
  }

  @Override
  public CompletableFuture<?> read(String key) {
    return kv.get(key);
  }

  private record MarkerListener(KeyCache cache, Consumer<String> markers) implements CacheListener {
    @Override
    public void onStart(CacheSnapshot start) {
      report();
    }

    @Override
    public void onChange(CacheBatch batch) {
      report();
    }

    private void report() {
      markers.accept(cache.get(FleetWorkload.MARKER).orElseThrow().value().utf8());
    }
  }
}
