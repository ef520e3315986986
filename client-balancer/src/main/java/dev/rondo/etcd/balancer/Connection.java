package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.observer.CallObserver;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The client's connection to an etcd cluster. It manages the TCP connections to the members,
 * balances calls across them, and fails over when a member fails. Every API client, such as {@code
 * KvClient}, sends its calls through a {@code Connection}, and several clients can share one.
 * Thread-safe.
 *
 * <p>The connection keeps all endpoints connected. By default, it sends writes to the etcd leader,
 * distributes reads round robin over the low-latency members, and sends a retry to another
 * endpoint, chosen at random. When an endpoint is disconnected, calls immediately go to the other
 * endpoints. The endpoint is used again once it has reconnected and its member responds in time.
 * Calls and watches also fail over from a member that is unresponsive or lagging. {@link
 * #endpoints} shows the client's current assessment of each member.
 *
 * <pre>{@code
 * try (Connection connection =
 *     Connection.builder().endpoints("http://10.0.0.1:2379", "http://10.0.0.2:2379").build()) {
 *   KvClient kv = KvClient.over(connection);
 * }
 * }</pre>
 */
public sealed interface Connection extends AutoCloseable permits GrpcConnection {
  /** Returns a builder for a connection. Only the endpoints are required. */
  static ConnectionBuilder<Connection> builder() {
    return builder(connection -> connection);
  }

  /**
   * Returns a builder that opens a connection, and then creates a client that owns that connection.
   *
   * @param client the function that creates the client from the new connection
   */
  static <T> ConnectionBuilder<T> builder(Function<Connection, T> client) {
    requireNonNull(client, "client");
    return new ConnectionBuilder<>(client);
  }

  /** Returns the current status of each endpoint, in the order in which they were given. */
  List<EndpointStatus> endpoints();

  /**
   * Returns the members that the client is connected to or is trying to reach, sorted by address.
   * The list includes the individual members behind a shared address, such as a load balancer.
   * Unlike {@link #endpoints}, this method ignores brief faults when it reports a member's health,
   * so it is suitable for metrics and alerts. It does not send a request.
   */
  List<KnownMember> members();

  /**
   * Calls {@code listener} with the current list of {@link #members}, and again after the list
   * changes. The listener runs on the connection's executor. A slow listener skips intermediate
   * lists, and receives the latest list.
   *
   * @return a subscription; close it to remove the listener
   */
  Subscription onMembersChange(Consumer<List<KnownMember>> listener);

  /**
   * Returns this machine's IP addresses on the open TCP connections to etcd, without duplicates and
   * in the order of the endpoints. A service can register such an address for its callers. The list
   * is empty while no endpoint is connected, and if all endpoints are Unix domain sockets.
   */
  List<InetAddress> localAddresses();

  /**
   * Returns the client certificate that new TCP connections present for mutual TLS. The result is
   * empty if no client certificate is configured, or if you have supplied your own TLS context.
   */
  Optional<ClientCertificate> clientCertificate();

  /**
   * Returns a one-line, human-readable reason why calls cannot currently succeed, or empty if no
   * such reason is known. The possible reasons are:
   *
   * <ul>
   *   <li>No endpoint can be reached.
   *   <li>The cluster has no leader.
   *   <li>etcd has rejected the login, or the client is still waiting for the credentials.
   *   <li>The connection is closed.
   * </ul>
   *
   * <p>This method does not send a request, so its knowledge of the leader and the login comes only
   * from recent calls.
   */
  Optional<String> outageReason();

  /**
   * Adds a listener for future connection events. It works like a listener that is set with {@link
   * ConnectionBuilder#listener}. Each listener has its own event queue, so a slow listener does not
   * delay the other listeners.
   *
   * @return a subscription; close it to remove the listener
   */
  Subscription addListener(ConnectionListener listener);

  /**
   * Adds an observer for all future calls of all clients that use this connection.
   *
   * @return a subscription; close it to remove the observer. Calls that are in flight at that time
   *     are still observed until they finish.
   */
  Subscription addObserver(CallObserver observer);

  /**
   * Replaces the list of endpoints. Calls that are in flight on a removed endpoint finish on that
   * endpoint, and streams such as watches move to another endpoint. Endpoints that are in both the
   * old and the new list stay connected.
   *
   * <p>Calling this method permanently turns off {@linkplain ConnectionBuilder#discover DNS
   * discovery} and {@link ConnectionBuilder#followMembers followMembers} for this connection.
   *
   * @param urls at least one endpoint, in the format of {@link
   *     ConnectionBuilder#endpoints(Collection)}. Endpoints without a scheme use TLS if this
   *     connection does. If it has credentials and no TLS, remote endpoints need a scheme, unless
   *     the application has already chosen {@code http} for this connection.
   * @throws IllegalArgumentException if {@code urls} is invalid, or if its scheme differs from the
   *     scheme that the connection was built with. In that case, the endpoints are unchanged.
   */
  void replaceEndpoints(Collection<String> urls);

  /**
   * Replaces all TLS settings, including the server name. The client stops checking the previous
   * certificate and key files for changes, and checks the files in {@code tls} instead. This method
   * does not wait for the endpoints to reconnect.
   *
   * <p>The client replaces its TCP connections one by one, without failing any call. If the new
   * settings do not work for an endpoint, the client keeps using the old TCP connection to that
   * endpoint for as long as it stays open, and {@link EndpointStatus#lastFailure} reports the
   * error. Later calls of {@link #connectTo} also use the new settings.
   *
   * @throws IllegalStateException if the connection was built without TLS
   * @throws IllegalArgumentException if the settings cannot be used. In that case, the old settings
   *     stay in effect.
   * @throws EtcdException if the connection is closed
   */
  void replaceTls(Tls tls);

  /**
   * Creates a separate {@code Connection} for the given endpoints. The new connection has the
   * settings and credentials of this connection, but not its listeners and observers. Use it to
   * reach members that this connection does not use, for example to read the status of a learner.
   * You must close the returned connection.
   *
   * @param urls at least one endpoint, in the format of {@link
   *     ConnectionBuilder#endpoints(Collection)}. Endpoints without a scheme use TLS if this
   *     connection does. If it has credentials and no TLS, remote endpoints need a scheme, unless
   *     the application has already chosen {@code http} for this connection.
   * @throws IllegalArgumentException if {@code urls} is invalid
   */
  Connection connectTo(Collection<String> urls);

  /**
   * Waits until at least one endpoint is connected. Calling this method is optional, because calls
   * wait for a connection by default.
   *
   * @param timeout the maximum time to wait
   * @throws EtcdException if no endpoint is connected within the timeout. The message gives the
   *     reason for each endpoint, and says why DNS discovery found no endpoints if it has failed.
   */
  void awaitReady(Duration timeout);

  /**
   * Returns the executor on which futures complete and listeners run. It passes tasks to the
   * executor that was given to the builder, or by default to the connection's own thread pool. It
   * never rejects a task.
   */
  Executor executor();

  /**
   * Closes the connection, and fails all calls that are in flight. Closing it again has no effect.
   *
   * <p>This method does not release locks or leases that are still open. But if a member is
   * connected, it first waits for two kinds of cleanup, one after the other:
   *
   * <ol>
   *   <li>Releases of locks and leases that are already in progress, for up to 2 s. This limit is 4
   *       s if a lock has just been lost. The lock key may then still exist in etcd, and the client
   *       gives your code 2 s to stop using the lock before deleting that key.
   *   <li>The deletion of the helper keys (slots) of exactly-once writes, for up to 2 s.
   * </ol>
   *
   * <p>When this method returns, the client's I/O threads have terminated, unless another
   * connection still uses them.
   */
  @Override
  void close();

  /**
   * Closes the connection gracefully: rejects new calls, waits for the calls in flight, and then
   * closes the connection. Streams, such as watches, are cancelled immediately.
   *
   * @param timeout the maximum time to wait. Calls that are still in flight after this time fail.
   * @return true if all calls finished within the timeout
   * @throws EtcdException if the thread is interrupted. In that case, the connection is closed
   *     without waiting for the calls.
   */
  boolean close(Duration timeout);
}
