package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.List;

/**
 * Where the endpoints of a connection come from. It includes the fallback endpoints that the client
 * does not use at the moment.
 *
 * @param configured the endpoints that the application has set, directly or through SRV records
 * @param advertised the endpoints in the latest member list; empty unless the client follows it
 * @param isFromDns whether SRV records have supplied {@code configured}
 */
public record EndpointOrigins(
    List<Endpoint> configured, List<Endpoint> advertised, boolean isFromDns) {
  /** Copies the lists. */
  public EndpointOrigins {
    configured = List.copyOf(configured);
    advertised = List.copyOf(advertised);
  }
}
