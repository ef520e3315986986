package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.observer.CallObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A connection to all members of one cluster. All clients are created over a connection. Safe for
 * use by many threads.
 *
 * <p>The connection keeps all endpoints connected. By default, it sends writes to the leader, reads
 * to the quick members in turn, and a retry to another endpoint at random. When an endpoint is
 * disconnected, calls immediately go to the others; the endpoint is used again when it is
 * reconnected and its member answers in time. Calls and watches also leave a member that is silent
 * or behind; {@link #endpoints} has the verdict about each.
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
   * Returns a builder for a client that owns its connection.
   *
   * @param client creates the client over the connection
   */
  static <T> ConnectionBuilder<T> builder(Function<Connection, T> client) {
    requireNonNull(client, "client");
    return new ConnectionBuilder<>(client);
  }

  /** Returns the current status of each endpoint, in the order in which they were given. */
  List<EndpointStatus> endpoints();

  /**
   * Returns the members that the client uses or misses, also behind a shared address, in the order
   * of their addresses. Unlike those of {@link #endpoints}, these verdicts ignore brief faults, so
   * they suit meters and alerts. Makes no call.
   */
  List<KnownMember> members();

  /**
   * Notifies {@code listener} of the {@link #members} now and after changes, on the connection's
   * executor. A slow listener skips to the latest list.
   *
   * @return removes the listener when it is closed
   */
  Subscription onMembersChange(Consumer<List<KnownMember>> listener);

  /**
   * Returns the certificate that new connections present; empty without one, and with a TLS context
   * of your own.
   */
  Optional<ClientCertificate> clientCertificate();

  /**
   * Returns why calls cannot succeed now, in one line for people: no endpoint can be reached, the
   * cluster has no leader, the login is refused or waits for its credentials, or the connection is
   * closed. Makes no call, so it knows of the leader and the login only what recent calls have
   * shown.
   */
  Optional<String> outageReason();

  /**
   * Adds a listener for the events from now on, like that of {@link ConnectionBuilder#listener}.
   * Each listener has its own queue of events.
   *
   * @return removes the listener when it is closed
   */
  Subscription addListener(ConnectionListener listener);

  /**
   * Adds an observer for the calls that start from now on, with any client over this connection.
   *
   * @return removes the observer when it is closed; calls in flight are observed until they end
   */
  Subscription addObserver(CallObserver observer);

  /**
   * Replaces the list of endpoints. Calls in flight on a removed endpoint finish there; streams
   * move to another endpoint. Endpoints that are in both lists stay connected.
   *
   * <p>From then on, neither DNS nor the member list changes the endpoints.
   *
   * @param urls at least one, under the same rules as in the builder; without a scheme, they use
   *     TLS if this connection does
   * @throws IllegalArgumentException if a rule is broken, or if the scheme differs from the one
   *     that the connection was built with; the endpoints are unchanged then
   */
  void replaceEndpoints(Collection<String> urls);

  /**
   * Replaces all TLS settings, including the server name and the files that are reloaded. Returns
   * without waiting for the endpoints.
   *
   * <p>The connections to the endpoints are replaced one by one, and no call fails. Where the new
   * settings do not work, the old connection stays for as long as it lasts, and {@link
   * EndpointStatus#lastFailure} says why. Connections that {@link #connectTo} opens from now on use
   * the new settings.
   *
   * @throws IllegalStateException if the connection was built without TLS
   * @throws IllegalArgumentException if the settings cannot be used; nothing has changed then
   * @throws EtcdException if the connection is closed
   */
  void replaceTls(Tls tls);

  /**
   * Opens another connection with the settings and the credentials of this one, but without its
   * listeners and observers. It is for members that this connection does not use, such as a learner
   * whose status is of interest. The caller closes it.
   *
   * @param urls at least one, under the same rules as in the builder; without a scheme, they use
   *     TLS if this connection does
   * @throws IllegalArgumentException if a rule is broken
   */
  Connection connectTo(Collection<String> urls);

  /**
   * Waits until at least one endpoint is connected.
   *
   * @param timeout the maximum time to wait
   * @throws EtcdException if no endpoint is connected by then; the message has the reason for each
   *     endpoint, and the reason why DNS returned none
   */
  void awaitReady(Duration timeout);

  /**
   * Returns the executor on which futures complete and listeners are called: the one given to the
   * builder, or the connection's own threads. It never rejects a task.
   */
  Executor executor();

  /**
   * Closes the connection. Calls in flight fail. While a member is connected, it first waits up to
   * two seconds for locks and leases that are being released, and as long for the deletion of the
   * slots of exactly-once writes. If a lock has just been lost, its release starts up to two
   * seconds later, after the listeners. Its threads for I/O have ended when it returns, unless
   * another connection uses them. Closing twice has no effect.
   */
  @Override
  void close();

  /**
   * Stops accepting calls, waits for the calls in flight, and closes the connection. Streams are
   * cancelled immediately.
   *
   * @param timeout the maximum time to wait; calls that are still in flight then fail
   * @return whether all calls ended by themselves
   * @throws EtcdException if the thread is interrupted; the connection is closed without waiting
   *     then
   */
  boolean close(Duration timeout);
}
