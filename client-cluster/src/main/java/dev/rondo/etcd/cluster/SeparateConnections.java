package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections through which membership changes reach members at their advertised URLs.
 * Such a connection has the TLS settings and credentials of the application's connection.
 *
 * <p>An advertised URL, such as {@code http://localhost:2379}, might lead to a different etcd
 * cluster on this client's network. If the connection started with the advertised URLs, they could
 * outnumber the application's endpoints, and the connection would adopt the wrong cluster ID. So
 * the advertised URLs are added only after the connection has learnt its cluster ID from the
 * application's endpoints.
 */
final class SeparateConnections {
  private static final Logger log = LoggerFactory.getLogger(SeparateConnections.class);

  /** Matches a host name or an IP address. */
  private static final Pattern HOST = Pattern.compile("\\w[\\w.-]*|.*:.*");

  private SeparateConnections() {}

  /**
   * Opens a separate connection with the settings and endpoints of {@code client}. Endpoints that
   * are known to lead to a different cluster are left out, unless that would leave none.
   */
  static Connection open(Connection client) {
    List<EndpointStatus> all = client.endpoints();
    List<EndpointStatus> own = all.stream().filter(each -> !isOfAnotherCluster(each)).toList();
    return client.connectTo(
        texts((own.isEmpty() ? all : own).stream().map(EndpointStatus::endpoint)));
  }

  private static boolean isOfAnotherCluster(EndpointStatus status) {
    return status.lastFailure().filter(why -> why.code() == Code.CLUSTER_ID_MISMATCH).isPresent();
  }

  /**
   * Adds advertised URLs to the endpoints of a separate connection, which must have been ready
   * before. Skips invalid URLs, and URLs whose scheme differs from the connection's scheme.
   *
   * @throws IllegalArgumentException if a URL would receive credentials in plaintext, and the
   *     application has not chosen that
   */
  static void include(Connection separate, List<String> advertised) {
    List<Endpoint> known = separate.endpoints().stream().map(EndpointStatus::endpoint).toList();
    separate.replaceEndpoints(
        texts(
            Stream.concat(known.stream(), advertised.stream().flatMap(SeparateConnections::parse))
                .filter(endpoint -> endpoint.scheme() == known.get(0).scheme())
                .distinct()));
  }

  private static Stream<Endpoint> parse(String advertised) {
    try {
      return Stream.of(Endpoint.parse(advertised));
    } catch (IllegalArgumentException e) {
      // No warning, because a change fails with its own advice if it needs this member.
      log.debug("ignoring an advertised URL: {}", e.getMessage());
      return Stream.empty();
    }
  }

  /**
   * Returns the endpoints without {@code http://}. That scheme would allow credentials in
   * plaintext, which only the application may choose. Hosts that cannot exist are left out, because
   * they would make the whole list invalid.
   */
  private static List<String> texts(Stream<Endpoint> endpoints) {
    return endpoints
        .filter(each -> each.scheme().isSocketFile() || HOST.matcher(each.host()).matches())
        .map(each -> each.toString().replaceFirst("^http://", ""))
        .toList();
  }
}
