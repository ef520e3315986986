package io.etcd.jetcd;

/**
 * All clients for one cluster. They are safe for use by many threads, and their callbacks may
 * block.
 */
public interface Client extends AutoCloseable {
  /** Returns the client for keys. */
  KV getKVClient();

  /** Returns the client for watches. */
  Watch getWatchClient();

  /** Returns the client for leases. */
  Lease getLeaseClient();

  /** Returns the client for locks. */
  Lock getLockClient();

  /** Returns the client for elections. */
  Election getElectionClient();

  /** Returns the client for the list of members. */
  Cluster getClusterClient();

  /** Returns the client for the state of members. */
  Maintenance getMaintenanceClient();

  /** Returns the client for users and roles. */
  Auth getAuthClient();

  /** Ends all watches, renewals and waits for locks. Later calls fail. Leases are not revoked. */
  @Override
  void close();

  /** Returns a builder. Only the endpoints are required. */
  static ClientBuilder builder() {
    return new ClientBuilder();
  }
}
