package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.List;

/**
 * The client's endpoints, grouped by where they come from.
 *
 * <p>The client does not always use all of these endpoints. With {@code followMembers}, it prefers
 * the advertised URLs to the configured endpoints, and among SRV records it prefers those with the
 * best priority. The less preferred endpoints are <i>fallback endpoints</i>: the client uses them
 * only while no preferred endpoint is connected.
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
