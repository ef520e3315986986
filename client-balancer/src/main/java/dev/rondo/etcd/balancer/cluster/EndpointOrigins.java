package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.List;

/**
 * The client's endpoints, grouped by where they come from.
 *
 * <p>The lists also include <i>fallback endpoints</i>, which the client uses only while no endpoint
 * with a higher priority is connected. For example, with {@code followMembers}, the configured
 * endpoints are the fallback for the advertised URLs.
 *
 * @param configured the endpoints that the application has configured, directly or through DNS SRV
 *     records
 * @param advertised the client URLs from the cluster's latest member list; empty unless {@code
 *     followMembers} is set
 * @param isFromDns whether the {@code configured} endpoints come from DNS SRV records
 */
public record EndpointOrigins(
    List<Endpoint> configured, List<Endpoint> advertised, boolean isFromDns) {
  /** Copies the lists. */
  public EndpointOrigins {
    configured = List.copyOf(configured);
    advertised = List.copyOf(advertised);
  }
}
