package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds a {@link KnownHost} for each endpoint of a connection. An entry outlives the gRPC channel,
 * and is kept when discovery takes its endpoint out of use, because the endpoint may be needed
 * again during a DNS outage. Thread-safe.
 */
public final class KnownHosts {
  private final DnsOutageLog outages;

  // Guarded by this. The least recently used entry comes first.
  private final Map<Endpoint, KnownHost> hosts = new LinkedHashMap<>(16, 0.75f, true);

  public KnownHosts(DnsOutageLog outages) {
    this.outages = outages;
  }

  /** Returns the entry for an endpoint. A new entry makes its lookups with {@code channel}. */
  synchronized KnownHost get(Endpoint endpoint, ChannelContext channel) {
    if (hosts.size() >= ConnectLimits.MAX_KNOWN_HOSTS && !hosts.containsKey(endpoint)) {
      hosts.values().stream()
          .filter(host -> !host.isInUse())
          .findFirst()
          .ifPresent(hosts.values()::remove);
    }
    return hosts.computeIfAbsent(endpoint, absent -> new KnownHost(endpoint, channel, outages));
  }
}
