package dev.rondo.etcd.balancer.discovery;

import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes where a connection gets its endpoints from.
 *
 * @param scheme the scheme of all endpoints
 * @param fixed the configured endpoints; empty if {@code srv} finds them
 * @param srv finds the endpoints in DNS; null if they are configured
 * @param members how to follow the member list; null if it is not used
 * @param allowsNewCluster whether a majority of the endpoints, or the only one, may change the
 *     cluster id
 */
public record EndpointSource(
    Endpoint.Scheme scheme,
    List<Endpoint> fixed,
    @Nullable Srv srv,
    @Nullable Members members,
    boolean allowsNewCluster) {
  /** Returns a source of just these endpoints, of which there is at least one. */
  public static EndpointSource of(List<Endpoint> fixed) {
    return new EndpointSource(fixed.get(0).scheme(), fixed, null, null, false);
  }

  /**
   * The SRV records of a cluster.
   *
   * @param service the full name of the service
   * @param otherService the service of the same cluster with TLS instead of plaintext, or the
   *     reverse
   * @param domain is notified of each target
   */
  public record Srv(String service, String otherService, SrvDomain domain) {}

  /**
   * How to follow the member list.
   *
   * @param interval the time between two reads
   * @param mapping returns the URL to use for an advertised one, or empty to skip it
   */
  public record Members(Duration interval, Function<String, Optional<String>> mapping) {}
}
