package dev.rondo.etcd.balancer.channel;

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
 * @param isSchemeChosen false if {@code scheme} is only the default for endpoints without one
 * @param fixed the configured endpoints; empty if they come from SRV records
 * @param srv the SRV records to look up; null if the endpoints are fixed
 * @param members how to follow the member list; null if it is not used
 * @param allowsNewCluster set by the builder call {@code allowNewCluster(true)}: whether a new
 *     cluster ID is already accepted when a majority of the endpoints, or the only endpoint,
 *     reports it
 */
public record EndpointSource(
    Endpoint.Scheme scheme,
    boolean isSchemeChosen,
    List<Endpoint> fixed,
    @Nullable Srv srv,
    @Nullable Members members,
    boolean allowsNewCluster) {
  /** Returns a source with only these fixed endpoints. The list must not be empty. */
  public static EndpointSource of(List<Endpoint> fixed, boolean isSchemeChosen) {
    return new EndpointSource(fixed.get(0).scheme(), isSchemeChosen, fixed, null, null, false);
  }

  /**
   * Identifies the DNS SRV records of a cluster.
   *
   * @param service the full name of the SRV records, such as {@code _etcd-client._tcp.example.com}
   * @param otherService the name of the cluster's TLS records if {@code service} is for plaintext,
   *     and vice versa. It is looked up only to improve the error message when {@code service} has
   *     no records.
   * @param domain is told about each target that DNS returns
   */
  public record Srv(String service, String otherService, SrvDomain domain) {}

  /**
   * The settings for following the cluster's member list.
   *
   * @param interval the time between two reads of the member list
   * @param mapping maps an advertised URL to the URL that the client should use, or to empty to
   *     skip it
   */
  public record Members(Duration interval, Function<String, Optional<String>> mapping) {}
}
