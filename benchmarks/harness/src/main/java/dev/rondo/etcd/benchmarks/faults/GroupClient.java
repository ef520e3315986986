package dev.rondo.etcd.benchmarks.faults;

import java.time.Duration;

/** One of the many clients of a {@link GroupWorker}. */
public interface GroupClient {
  /** Returns its reads, writes and watches. */
  FaultTarget calls();

  /** Keeps a lease with {@code key} on it. */
  void keep(String key, Duration ttl) throws Exception;

  /** Holds {@code lock} with a lease of its own. */
  void hold(String lock, Duration ttl) throws Exception;

  /** Closes the client. */
  void close();

  /** Creates a client. */
  @FunctionalInterface
  interface GroupClientFactory {
    /** Returns a new client, with connections of its own. */
    GroupClient open(ClientAccess access) throws Exception;
  }
}
