package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.CacheStatus;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.lease.KeptLeaseStatus;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Registers the gauges for a connection's current state: its endpoints, etcd's alarms, the client
 * certificate, and its leases, watches and caches.
 */
final class StateGauges {
  private final RegisteredMeters meters;

  StateGauges(RegisteredMeters meters) {
    this.meters = meters;
  }

  void register(Connection connection) {
    endpoints(connection);
    alarms(MaintenanceClient.over(connection));
    meters.timeGauge(
        "certificate.expiry",
        "The time until the client certificate expires",
        () ->
            connection
                .clientCertificate()
                .map(own -> Duration.between(meters.now(), own.notAfter())));
    leases(LeaseClient.over(connection));
    KvClient kv = KvClient.over(connection);
    watches(kv);
    caches(kv);
  }

  private void endpoints(Connection connection) {
    byState(
        "endpoints",
        EnumSet.allOf(EndpointStatus.State.class),
        () -> connection.endpoints().stream().map(EndpointStatus::state));
    meters.gauge(
        "endpoints.slow",
        "Endpoints that reads avoid because they are slow",
        () ->
            connection.endpoints().stream().filter(status -> status.slowBy().isPresent()).count());
  }

  private void alarms(MaintenanceClient maintenance) {
    for (AlarmType type : List.of(AlarmType.CORRUPT, AlarmType.NOSPACE)) {
      meters.gauge(
          "alarms",
          "The number of alarms of this type that etcd has raised",
          () -> maintenance.knownAlarms().stream().filter(each -> each.type().equals(type)).count(),
          "alarm",
          type.toString());
    }
  }

  private void leases(LeaseClient leases) {
    byState(
        "leases",
        EnumSet.complementOf(EnumSet.of(LeaseState.CLOSED)),
        () -> leases.keptLeases().stream().map(KeptLeaseStatus::state));
    meters.timeGauge(
        "leases.margin",
        "The shortest time until a lease that the client keeps alive may expire",
        () ->
            leases.keptLeases().stream().map(KeptLeaseStatus::remaining).min(Duration::compareTo));
  }

  private void watches(KvClient kv) {
    byState(
        "watches",
        EnumSet.complementOf(EnumSet.of(WatchState.ENDED, WatchState.CLOSED)),
        () -> kv.watches().stream().map(WatchStatus::state));
    meters.timeGauge(
        "watches.lag",
        "The longest time that a watch has not been active, or has had an event waiting",
        () -> kv.watches().stream().map(WatchStatus::lag).max(Duration::compareTo));
    meters.timeGauge(
        "watches.staleness",
        "The longest time since a watch was last known to be up to date",
        () -> kv.watches().stream().map(WatchStatus::staleness).max(Duration::compareTo));
    meters.gauge(
        "watches.buffered",
        "Events that were received, but not consumed",
        () -> kv.watches().stream().mapToLong(WatchStatus::bufferedEvents).sum());
  }

  private void caches(KvClient kv) {
    byState(
        "caches",
        EnumSet.complementOf(EnumSet.of(CacheState.ENDED, CacheState.CLOSED)),
        () -> kv.caches().stream().map(CacheStatus::state));
    meters.timeGauge(
        "caches.staleness",
        "The longest time since a cache was last known to be up to date",
        () -> kv.caches().stream().map(CacheStatus::staleness).max(Duration::compareTo));
    meters.gauge(
        "caches.keys",
        "Keys in all caches",
        () -> kv.caches().stream().mapToLong(CacheStatus::keys).sum());
    meters.gauge(
        "caches.bytes",
        "The size of the keys and values in all caches",
        () -> kv.caches().stream().mapToLong(CacheStatus::bytes).sum());
  }

  private <S extends Enum<S>> void byState(
      String name, Set<S> states, Supplier<Stream<S>> current) {
    for (S state : states) {
      meters.gauge(
          name,
          "The number of " + name + " in each state",
          () -> current.get().filter(state::equals).count(),
          "state",
          state.name());
    }
  }
}
