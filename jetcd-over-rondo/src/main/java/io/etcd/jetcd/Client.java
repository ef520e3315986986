package io.etcd.jetcd;

/**
 * The entry point to jetcd's API, which provides the clients for keys, watches, leases and the
 * other features of one etcd cluster.
 *
 * <pre>{@code
 * try (Client client = Client.builder().endpoints("http://localhost:2379").build()) {
 *   ByteSequence key = ByteSequence.from("orders/17", UTF_8);
 *   client.getKVClient().put(key, ByteSequence.from("paid", UTF_8)).get();
 * }
 * }</pre>
 *
 * <p>This client and the clients that it returns are thread-safe. Your listeners and the callbacks
 * on futures do not run on I/O threads, so they may block.
 *
 * <p>By default, calls have no timeout, and wait while etcd is unreachable. To set a timeout, use
 * the system property {@code rondo.jetcd.timeout}, for example {@code -Drondo.jetcd.timeout=10s}.
 * Even without a timeout, most calls fail if the cluster has no leader for 30 s, or for longer with
 * higher retry settings. These rules apply to a client from {@link #builder}. A client from {@code
 * RondoJetcd.over} uses the Rondo client's timeout instead.
 */
public interface Client extends AutoCloseable {
  /** Returns the client for reading and writing keys. */
  KV getKVClient();

  /** Returns the client for watches. */
  Watch getWatchClient();

  /** Returns the client for leases. */
  Lease getLeaseClient();

  /** Returns the client for distributed locks. */
  Lock getLockClient();

  /** Returns the client for leader elections. */
  Election getElectionClient();

  /** Returns the client for cluster membership. */
  Cluster getClusterClient();

  /** Returns the client for maintenance tasks, such as status queries, alarms and snapshots. */
  Maintenance getMaintenanceClient();

  /** Returns the client for users and roles. */
  Auth getAuthClient();

  /**
   * Closes the client. This ends all watches, election observers, lease renewals and pending lock
   * calls, and later calls fail. Leases are not revoked.
   */
  @Override
  void close();

  /** Returns a new builder. The endpoints are its only required setting. */
  static ClientBuilder builder() {
    return new ClientBuilder();
  }
}
