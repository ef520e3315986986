package dev.rondo.etcd.benchmarks.faults;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The calls of one client. Each ends after {@link #LIMIT}. Reads and writes do not block, because a
 * thread for each call that waits would load the machine. Thread-safe.
 */
public interface FaultTarget {
  /** The timeout of a call, including all retries by the client. */
  Duration LIMIT = Duration.ofSeconds(10);

  /** Reads {@code key}, and returns the id of the member that responded. */
  CompletableFuture<Long> read(String key, boolean isSerializable);

  /** Writes {@code value}, and returns the id of the member that responded. */
  CompletableFuture<Long> write(String key, String value);

  /** Starts a watch that passes each new value of {@code key} to {@code values}. */
  default void watch(String key, Consumer<String> values) throws Exception {
    throw new UnsupportedOperationException("this client only reads and writes");
  }

  /** Keeps a lease with {@code key} on it. */
  default void keep(String key, Duration ttl) throws Exception {
    throw new UnsupportedOperationException("this client only reads and writes");
  }

  /** Holds {@code lock} with a lease of its own. */
  default void hold(String lock, Duration ttl) throws Exception {
    throw new UnsupportedOperationException("this client only reads and writes");
  }

  /** Closes the client. */
  void close();

  /** Creates a client. */
  @FunctionalInterface
  interface FaultTargetFactory {
    /** Returns a new client, with connections of its own. */
    FaultTarget open(ClientAccess access) throws Exception;
  }
}
