package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds a {@link KnownHost} for each endpoint of a connection. An entry outlives the gRPC channel,
 * and is kept when discovery takes its endpoint out of use, because the endpoint may be needed
 * again during a DNS outage. Thread-safe.
 */
public final class KnownHosts {
  /** Limits the entries, because discovery may keep replacing endpoints over the years. */
  private static final int MAX_HOSTS = 1_000;

  private final Scheduler scheduler;
  private final DnsOutageLog outages;

  // Guarded by this. The least recently used entry comes first.
  private final Map<Endpoint, KnownHost> hosts = new LinkedHashMap<>(16, 0.75f, true);

  public KnownHosts(Scheduler scheduler, DnsOutageLog outages) {
    this.scheduler = scheduler;
    this.outages = outages;
  }

  /** Returns the entry for an endpoint. A new entry makes its lookups with {@code resolver}. */
  public synchronized KnownHost get(Endpoint endpoint, KnownHost.Resolver resolver) {
    if (hosts.size() >= MAX_HOSTS && !hosts.containsKey(endpoint)) {
      hosts.values().stream()
          .filter(host -> !host.isInUse())
          .findFirst()
          .ifPresent(hosts.values()::remove);
    }
    return hosts.computeIfAbsent(
        endpoint, absent -> new KnownHost(endpoint, resolver, scheduler, outages));
  }
}
