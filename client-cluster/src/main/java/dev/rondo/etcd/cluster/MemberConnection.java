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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A separate connection for one {@link MembershipChange}. It has the client's endpoints and the
 * URLs that the members advertise, so it also reaches members that the application does not use.
 *
 * <p>The advertised URLs may lead to another cluster from here, and would then outvote the client's
 * endpoints. So they are added only after the connection has chosen its cluster.
 */
final class MemberConnection implements AutoCloseable {
  /** After this time without a response, a member counts as down. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<Connection> connector;
  private final MembershipHistory history;
  private @Nullable Connection connection; // null until the first member list is known
  private boolean hasChosenCluster;

  /**
   * Creates an object that connects on first use.
   *
   * @param connector opens another connection to the endpoints of the client
   * @param history records which members have responded
   */
  MemberConnection(Supplier<Connection> connector, MembershipHistory history) {
    this.history = history;
    this.connector = connector;
  }

  /** Opens a connection to the endpoints of the client, except those of another cluster. */
  static Connection openBeside(Connection client) {
    List<EndpointStatus> all = client.endpoints();
    List<EndpointStatus> own = all.stream().filter(each -> !isOfAnotherCluster(each)).toList();
    return client.connectTo(
        (own.isEmpty() ? all : own).stream().map(each -> each.endpoint().toString()).toList());
  }

  private static boolean isOfAnotherCluster(EndpointStatus status) {
    return status.lastFailure().filter(why -> why.code() == Code.CLUSTER_ID_MISMATCH).isPresent();
  }

  /** Adds the URLs that these members advertise, and returns the connection. */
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
        Stream.concat(known.stream(), advertised)
            .filter(endpoint -> endpoint.scheme() == known.get(0).scheme())
            .distinct()
            .map(Endpoint::toString)
            .toList());
    return connection;
  }

  /** Requests the status at every endpoint, and keeps the responses of these members. */
  MemberStatuses statuses(List<Member> members) {
    Connection all = including(members);
    AsyncMaintenanceClient maintenance =
        MaintenanceClient.over(all)
            // This thread may be the only one of the application's executor.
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
   * Closes the connection. A later use opens a new one, with the client's settings at that time.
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
