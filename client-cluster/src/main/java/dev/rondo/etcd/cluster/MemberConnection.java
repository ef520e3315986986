package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.cluster.maintenance.AsyncMaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A separate connection through which a {@link MembershipChange} talks to individual members. Its
 * endpoints are the application's endpoints plus the client URLs that the members advertise, so it
 * also reaches members that the application does not use, such as a new learner. Not thread-safe.
 *
 * <p>An advertised URL, such as {@code http://localhost:2379}, might lead to a different etcd
 * cluster on this client's network. If the connection started with the advertised URLs, they could
 * outnumber the application's endpoints, and the connection would adopt the wrong cluster ID. So
 * the advertised URLs are added only after the connection has learnt its cluster ID from the
 * application's endpoints.
 */
final class MemberConnection implements AutoCloseable {
  /**
   * How long to wait for a member's status before the member counts as down. Also limits the wait
   * for a new connection to become ready.
   */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  /** Matches a host name or an IP address. */
  private static final Pattern HOST = Pattern.compile("\\w[\\w.-]*|.*:.*");

  private final Supplier<Connection> connector;
  private final MembershipHistory history;
  private @Nullable Connection connection; // null until first used, and after close()
  private boolean hasChosenCluster;

  /**
   * Creates an instance. The connection is opened on first use.
   *
   * @param connector opens a separate connection to the application's endpoints
   * @param history records which members have responded
   */
  MemberConnection(Supplier<Connection> connector, MembershipHistory history) {
    this.history = history;
    this.connector = connector;
  }

  /**
   * Opens a separate connection with the settings and endpoints of {@code client}. Endpoints that
   * are known to lead to a different cluster are left out, unless that would leave none.
   */
  static Connection openSeparate(Connection client) {
    List<EndpointStatus> all = client.endpoints();
    List<EndpointStatus> own = all.stream().filter(each -> !isOfAnotherCluster(each)).toList();
    return client.connectTo(
        texts((own.isEmpty() ? all : own).stream().map(EndpointStatus::endpoint)));
  }

  /**
   * Returns the endpoints without {@code http://}. That scheme would allow credentials in
   * plaintext, which only the application may choose. Hosts that cannot exist are left out, because
   * they are invalid without a scheme.
   */
  private static List<String> texts(Stream<Endpoint> endpoints) {
    return endpoints
        .filter(
            each -> each.scheme() != Endpoint.Scheme.HTTP || HOST.matcher(each.host()).matches())
        .map(each -> each.toString().replaceFirst("^http://", ""))
        .toList();
  }

  private static boolean isOfAnotherCluster(EndpointStatus status) {
    return status.lastFailure().filter(why -> why.code() == Code.CLUSTER_ID_MISMATCH).isPresent();
  }

  /**
   * Returns the connection, after opening it if necessary and adding the client URLs of {@code
   * members} to its endpoints. URLs whose scheme differs from the connection's scheme are skipped.
   */
  Connection including(List<Member> members) {
    if (connection == null) {
      connection = connector.get();
    }
    if (!hasChosenCluster) {
      connection.awaitReady(RESPONSE_TIMEOUT);
      hasChosenCluster = true;
    }
    List<Endpoint> known = connection.endpoints().stream().map(EndpointStatus::endpoint).toList();
    Stream<Endpoint> advertised =
        members.stream().map(Member::clientUrls).flatMap(List::stream).map(Endpoint::parse);
    connection.replaceEndpoints(
        texts(
            Stream.concat(known.stream(), advertised)
                .filter(endpoint -> endpoint.scheme() == known.get(0).scheme())
                .distinct()));
    return connection;
  }

  /**
   * Requests the status from all endpoints in parallel, and waits for the results. Failed requests
   * are ignored, as are responses from servers that are not among {@code members}.
   */
  MemberStatuses statuses(List<Member> members) {
    Connection all = including(members);
    AsyncMaintenanceClient maintenance =
        MaintenanceClient.over(all)
            // Do not complete the futures on the application's executor. The current thread blocks
            // on them below, and may be that executor's only thread.
            .with(call -> call.timeout(RESPONSE_TIMEOUT).executor(Runnable::run))
            .async();
    List<CompletableFuture<Optional<MemberStatus>>> responses =
        all.endpoints().stream()
            .map(each -> maintenance.status(each.endpoint()))
            .map(call -> call.handle((status, failure) -> Optional.ofNullable(status)))
            .toList();
    Map<MemberId, MemberStatus> statuses = new HashMap<>();
    for (CompletableFuture<Optional<MemberStatus>> response : responses) {
      response.join().ifPresent(status -> statuses.put(status.header().memberId(), status));
    }
    statuses.keySet().retainAll(members.stream().map(Member::id).toList());
    statuses.keySet().forEach(history::addReached);
    return new MemberStatuses(members, statuses);
  }

  /**
   * Closes the connection. This object remains usable: the next use opens a new connection, with
   * the endpoints and settings that the application's connection has at that time.
   */
  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
      hasChosenCluster = false;
    }
  }
}
