package dev.rondo.etcd.benchmarks.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The blocking calls of one client that knows all members. Each call ends after {@link #LIMIT}.
 * Thread-safe. Most are never closed, because the JVM ends with them.
 */
public interface FaultTarget {
  /** The timeout of a call, including all retries by the client. */
  Duration LIMIT = Duration.ofSeconds(10);

  /** Reads {@code key} linearizably, and returns the id of the member that responded. */
  long read(String key) throws Exception;

  /** As {@link #read}, but the member responds from its own state. */
  long readSerializable(String key) throws Exception;

  /** Writes {@code value}, and returns the id of the member that responded. */
  long write(String key, String value) throws Exception;

  /** Starts a watch that passes each new value of {@code key} to {@code values}. */
  default void watch(String key, Consumer<String> values) throws Exception {
    throw new UnsupportedOperationException("this client has no watch in the benchmarks of faults");
  }

  /** Returns whether this failure of a write says that the write may have been applied. */
  default boolean isUnknown(Exception failure) {
    return false;
  }

  /** Creates a client. */
  @FunctionalInterface
  interface FaultTargetFactory {
    /**
     * Returns a client for these members.
     *
     * @param endpoints such as {@code http://127.0.0.1:2379}
     * @param ca the CA certificate to trust, if members use TLS; the certificate of each member is
     *     valid only for its own address
     */
    FaultTarget open(List<String> endpoints, Optional<Path> ca) throws Exception;
  }
}
