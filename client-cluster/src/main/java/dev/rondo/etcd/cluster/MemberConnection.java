package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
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
import org.jspecify.annotations.Nullable;

/**
 * A separate connection through which a {@link MembershipChange} talks to individual members. Its
 * endpoints are the application's endpoints plus the client URLs that the members advertise, so it
 * also reaches members that the application does not use, such as a new learner. Not thread-safe.
 *
 * @see SeparateConnections
 */
final class MemberConnection implements AutoCloseable {
  /**
   * How long to wait for a member's status before the member counts as down. Also limits the wait
   * for a new connection to become ready.
   */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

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
   * Returns the connection, after opening it if necessary and adding the client URLs of {@code
   * members} to its endpoints.
   */
  Connection including(List<Member> members) {
    if (connection == null) {
      connection = connector.get();
    }
    if (!hasChosenCluster) {
      connection.awaitReady(RESPONSE_TIMEOUT);
      hasChosenCluster = true;
    }
    SeparateConnections.include(
        connection, members.stream().map(Member::clientUrls).flatMap(List::stream).toList());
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
