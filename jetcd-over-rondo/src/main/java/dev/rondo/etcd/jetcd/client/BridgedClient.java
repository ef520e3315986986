package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.LeaderlessLimit;
import dev.rondo.etcd.jetcd.call.WatchBarrier;
import dev.rondo.etcd.jetcd.queue.Queues;
import dev.rondo.etcd.jetcd.settings.BuilderSettings;
import dev.rondo.etcd.jetcd.settings.CallLimits;
import dev.rondo.etcd.jetcd.settings.JetcdConflict;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.Watch;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Implements jetcd's {@link Client}. It creates the clients for keys, watches, leases and so on,
 * which all share one Rondo connection.
 */
public final class BridgedClient implements Client {
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Runnable releaseConnection;
  private final Queues queues;
  private final KV kv;
  private final Watch watches;
  private final Lease leases;
  private final Lock locks;
  private final BridgedElection elections;
  private final Cluster cluster;
  private final Maintenance maintenance;
  private final Auth auth;

  private BridgedClient(
      Connection connection,
      CallLimits limits,
      ByteSequence namespace,
      Runnable releaseConnection) {
    this.releaseConnection = releaseConnection;
    Calls direct = Calls.over(connection).with(limits.settings());
    Duration leaderWait = limits.leaderWait();
    LeaderlessLimit leaderless =
        leaderWait == null ? null : new LeaderlessLimit(direct, leaderWait);
    JetcdCalls calls =
        new JetcdCalls(
            direct, direct.executor(), FailureStyle.STATUS, isClosed::get, null, leaderless);
    WatchBarrier barrier = new WatchBarrier(connection, direct);
    WatchStarter starter = new WatchStarter(connection, calls, barrier);
    queues = new Queues(connection, calls);
    kv = new BridgedKv(calls, barrier, namespace);
    watches = new BridgedWatch(starter, namespace);
    leases = new BridgedLease(connection, calls, barrier, limits.firstRenewal());
    locks = new BridgedLock(calls.behind(barrier), queues, namespace);
    elections = new BridgedElection(calls.behind(barrier), queues, starter, namespace);
    cluster = new BridgedCluster(calls);
    maintenance = new BridgedMaintenance(connection, calls);
    auth = new BridgedAuth(calls);
  }

  /** Creates a client with its own connection, which is closed together with the client. */
  public static Client connect(ClientBuilder builder) {
    JetcdConflict.requireNone();
    CallLimits limits = CallLimits.of(builder);
    Connection connection = BuilderSettings.convert(builder).build();
    return new BridgedClient(connection, limits, builder.namespace(), connection::close);
  }

  /**
   * Creates a client that uses an existing connection. Closing the client leaves the connection
   * open.
   */
  public static Client over(Connection connection, ByteSequence namespace) {
    JetcdConflict.requireNone();
    return new BridgedClient(
        connection, CallLimits.of(Calls.over(connection).settings()), namespace, () -> {});
  }

  @Override
  public KV getKVClient() {
    return kv;
  }

  @Override
  public Watch getWatchClient() {
    return watches;
  }

  @Override
  public Lease getLeaseClient() {
    return leases;
  }

  @Override
  public Lock getLockClient() {
    return locks;
  }

  @Override
  public Election getElectionClient() {
    return elections;
  }

  @Override
  public Cluster getClusterClient() {
    return cluster;
  }

  @Override
  public Maintenance getMaintenanceClient() {
    return maintenance;
  }

  @Override
  public Auth getAuthClient() {
    return auth;
  }

  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    leases.close();
    watches.close();
    elections.endObservers();
    queues.close();
    releaseConnection.run();
  }
}
