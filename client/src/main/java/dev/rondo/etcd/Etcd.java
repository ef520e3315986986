package dev.rondo.etcd;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.cluster.auth.AuthClient;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;

/**
 * All clients for one etcd cluster, which share one connection. Safe for use by many threads.
 *
 * <pre>{@code
 * try (Etcd etcd = Etcd.builder().endpoints("http://10.0.0.1:2379", "http://10.0.0.2:2379").build()) {
 *   etcd.kv().put("orders/17", "paid");
 *   String state = etcd.kv().get("orders/17").orElseThrow().value().utf8();
 * }
 * }</pre>
 *
 * <p>The clients need not be closed. They work until this object is closed.
 *
 * <p>All threads of the client are daemon threads. Watches, leases and calls in flight do not keep
 * the JVM running, so a {@code main} method that only starts them has to wait.
 */
public final class Etcd implements AutoCloseable {
  private final Connection connection;
  private final KvClient kv;
  private final LeaseClient leases;
  private final ClusterClient cluster;
  private final MaintenanceClient maintenance;
  private final AuthClient auth;
  private final CoordinationClient coordination;

  private Etcd(Connection connection) {
    this.connection = connection;
    this.kv = KvClient.over(connection);
    this.leases = LeaseClient.over(connection);
    this.cluster = ClusterClient.over(connection);
    this.maintenance = MaintenanceClient.over(connection);
    this.auth = AuthClient.over(connection);
    this.coordination = CoordinationClient.over(connection);
  }

  /** Returns a builder. Only the endpoints are required. */
  public static ConnectionBuilder<Etcd> builder() {
    return Connection.builder(Etcd::new);
  }

  /** Returns the client that reads and writes keys. */
  public KvClient kv() {
    return kv;
  }

  /** Returns the client that grants and renews leases. */
  public LeaseClient leases() {
    return leases;
  }

  /**
   * Returns clients for the keys that begin with {@code prefix}, encoded in UTF-8. End the prefix
   * with a separator, such as {@code /}: the namespace {@code tenant-7} also reads and deletes the
   * keys of {@code tenant-70}.
   */
  public EtcdNamespace namespace(String prefix) {
    return namespace(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /**
   * Returns clients for the keys that begin with {@code prefix}; see {@link
   * KvClient#namespace(Bytes)}.
   *
   * @param prefix at least one byte; no separator is added, so the prefix should end with one
   */
  public EtcdNamespace namespace(Bytes prefix) {
    return new EtcdNamespace(kv, leases, coordination).namespace(prefix);
  }

  /** Returns the client for locks, elections, groups and counters. */
  public CoordinationClient coordination() {
    return coordination;
  }

  /** Returns the client that lists and changes the members of the cluster. */
  public ClusterClient cluster() {
    return cluster;
  }

  /** Returns the client that maintains individual members: status, alarms, snapshots. */
  public MaintenanceClient maintenance() {
    return maintenance;
  }

  /** Returns the client that manages users, roles and permissions. */
  public AuthClient auth() {
    return auth;
  }

  /**
   * Returns the connection of all clients. It has the status of each endpoint, and its endpoints
   * can be replaced at run time.
   */
  public Connection connection() {
    return connection;
  }

  /**
   * Waits until at least one endpoint is connected; see {@link Connection#awaitReady}.
   *
   * @param timeout the maximum time to wait
   */
  public void awaitReady(Duration timeout) {
    requireNonNull(timeout, "timeout");
    connection.awaitReady(timeout);
  }

  /**
   * Closes the connection, as {@link Connection#close()} describes. Calls in flight fail. Leases
   * and locks that are still open expire after their time to live, so close them first. Closing it
   * again has no effect.
   */
  @Override
  public void close() {
    connection.close();
  }

  /**
   * Refuses new calls and waits for calls in flight before it closes the connection.
   *
   * @param timeout the maximum time to wait; calls still in flight then fail
   * @return whether all calls completed in time
   */
  public boolean close(Duration timeout) {
    return connection.close(timeout);
  }

  @Override
  public String toString() {
    return "Etcd[" + connection + "]";
  }
}
