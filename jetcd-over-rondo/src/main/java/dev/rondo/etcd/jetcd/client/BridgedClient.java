package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.queue.Queues;
import dev.rondo.etcd.jetcd.settings.BuilderSettings;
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
import java.util.concurrent.atomic.AtomicBoolean;

/** All of jetcd's clients over one connection. */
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

  private BridgedClient(Connection connection, ByteSequence namespace, Runnable releaseConnection) {
    this.releaseConnection = releaseConnection;
    Calls direct = Calls.over(connection);
    JetcdCalls calls =
        new JetcdCalls(direct, direct.executor(), FailureStyle.STATUS, isClosed::get);
    WatchStarter starter = new WatchStarter(connection, calls);
    queues = new Queues(connection, calls);
    kv = new BridgedKv(calls, namespace);
    watches = new BridgedWatch(starter, namespace);
    leases = new BridgedLease(connection, calls);
    locks = new BridgedLock(calls, queues, namespace);
    elections = new BridgedElection(calls, queues, starter, namespace);
    cluster = new BridgedCluster(calls);
    maintenance = new BridgedMaintenance(connection, calls);
    auth = new BridgedAuth(calls);
  }

  /** Returns a client with a connection of its own. */
  public static Client connect(ClientBuilder builder) {
    JetcdConflict.requireNone();
    Connection connection = BuilderSettings.convert(builder).build();
    return new BridgedClient(connection, builder.namespace(), connection::close);
  }

  /** Returns a client that leaves {@code connection} open. */
  public static Client over(Connection connection, ByteSequence namespace) {
    JetcdConflict.requireNone();
    return new BridgedClient(connection, namespace, () -> {});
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
