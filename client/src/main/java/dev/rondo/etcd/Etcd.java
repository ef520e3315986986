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
 * The entry point to Rondo, a client for etcd v3. An {@code Etcd} owns the connection to one etcd
 * cluster, and provides a client for each part of etcd's API. Thread-safe: create one instance per
 * cluster, share it throughout your application, and close it on shutdown.
 *
 * <pre>{@code
 * try (Etcd etcd = Etcd.builder().endpoints("http://10.0.0.1:2379", "http://10.0.0.2:2379").build()) {
 *   etcd.kv().put("orders/17", "paid");
 *   String state = etcd.kv().get("orders/17").orElseThrow().value().utf8();
 * }
 * }</pre>
 *
 * <p>Most applications need only {@link #kv()} for keys and watches, {@link #leases()} for keys
 * that expire, and {@link #coordination()} for distributed locks and leader election. {@link
 * #cluster()}, {@link #maintenance()} and {@link #auth()} are for administering the cluster. All of
 * these clients share this object's connection. You do not close them individually; they work until
 * you close the {@code Etcd}.
 *
 * <p>All threads that Rondo starts are daemon threads, so watches, leases and asynchronous calls in
 * flight do not keep the JVM running. If your {@code main} method only starts such background work,
 * it has to block afterwards, or the JVM exits.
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

  /**
   * Returns a builder for an {@code Etcd}. Only the endpoints are required; all other settings have
   * defaults. The builder's {@code build()} method does not wait for etcd, because the client
   * connects in the background.
   */
  public static ConnectionBuilder<Etcd> builder() {
    return Connection.builder(Etcd::new);
  }

  /** Returns the key-value client, which reads, writes and watches keys, and runs transactions. */
  public KvClient kv() {
    return kv;
  }

  /** Returns the lease client, which grants, renews and revokes leases. */
  public LeaseClient leases() {
    return leases;
  }

  /**
   * Returns clients that see only the keys under {@code prefix}. These clients add the prefix to
   * each key that you pass, and remove it from each key that they return.
   *
   * @param prefix the key prefix, which is encoded in UTF-8
   * @throws IllegalArgumentException if the prefix is empty, or ends with a letter or a digit. End
   *     it with a separator such as {@code /}.
   */
  public EtcdNamespace namespace(String prefix) {
    return new EtcdNamespace(kv, leases, coordination).namespace(prefix);
  }

  /**
   * Returns clients that see only the keys under a binary {@code prefix}. See {@link
   * #namespace(String)} and {@link KvClient#namespace(Bytes)}.
   *
   * @param prefix the key prefix, which must not be empty, but needs no separator
   */
  public EtcdNamespace namespace(Bytes prefix) {
    return new EtcdNamespace(kv, leases, coordination).namespace(prefix);
  }

  /**
   * Returns the coordination client, which provides distributed locks, leader election, group
   * membership and counters.
   */
  public CoordinationClient coordination() {
    return coordination;
  }

  /**
   * Returns the cluster client, which lists, adds, replaces and removes etcd members, and checks
   * whether the cluster has a quorum.
   */
  public ClusterClient cluster() {
    return cluster;
  }

  /**
   * Returns the maintenance client, which reads a member's status, handles alarms, defragments
   * members and takes backups.
   */
  public MaintenanceClient maintenance() {
    return maintenance;
  }

  /** Returns the client that manages etcd's users, roles and permissions. */
  public AuthClient auth() {
    return auth;
  }

  /**
   * Returns the connection that all clients of this object share. Use it to read the status of each
   * endpoint, or to replace the endpoints at run time.
   */
  public Connection connection() {
    return connection;
  }

  /**
   * Waits until at least one endpoint is connected. Calling this method is optional, because calls
   * wait for a connection anyway, but it lets your application fail early if etcd is unreachable.
   * See {@link Connection#awaitReady}.
   *
   * @param timeout the maximum time to wait
   * @throws dev.rondo.etcd.api.EtcdException if no endpoint is connected when the timeout expires
   */
  public void awaitReady(Duration timeout) {
    requireNonNull(timeout, "timeout");
    connection.awaitReady(timeout);
  }

  /**
   * Closes the connection to etcd, and with it all clients of this object. Calls that are still in
   * flight fail; use {@link #close(Duration)} to let them finish. Calling this method again has no
   * effect. See {@link Connection#close()} for details.
   *
   * <p>Close your leases and locks first. This method does not release them, so they would stay in
   * etcd until their TTL (time to live) runs out. To wait for other threads to release their locks,
   * call {@link CoordinationClient#drainLocks} first.
   *
   * <p>Attempts that are still waiting for a lock or a leadership fail with {@code CLOSED}. This
   * method waits up to 2 s for the removal of their keys, which would block other processes.
   */
  @Override
  public void close() {
    coordination.drainLocks(Duration.ZERO);
    connection.close();
  }

  /**
   * Closes the connection gracefully: rejects new calls, waits for the calls in flight to finish,
   * and then closes the connection. Streams, such as those of watches, are cancelled immediately,
   * and so are attempts to acquire a lock or a leadership. See {@link Connection#close(Duration)}.
   *
   * @param timeout the maximum time to wait. Calls that are still in flight after this time fail.
   * @return whether all calls finished within the timeout
   */
  public boolean close(Duration timeout) {
    requireNonNull(timeout, "timeout");
    coordination.drainLocks(Duration.ZERO);
    return connection.close(timeout);
  }

  @Override
  public String toString() {
    return "Etcd[" + connection + "]";
  }
}
