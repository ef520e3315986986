package dev.rondo.etcd.jetcd;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.jetcd.client.BridgedClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;

/**
 * Creates a jetcd {@link Client} on top of an existing Rondo client, so that an application can
 * migrate from jetcd's API to Rondo's step by step.
 *
 * <pre>{@code
 * try (io.etcd.jetcd.Client client = RondoJetcd.over(etcd)) {
 *   io.etcd.jetcd.KV forOldCode = client.getKVClient();
 * }
 * }</pre>
 */
public final class RondoJetcd {
  private RondoJetcd() {}

  /**
   * Returns a thread-safe jetcd client that uses the connection, settings, timeout and retries of
   * {@code etcd}. Closing the jetcd client ends its own watches, lease renewals and pending lock
   * calls, but leaves {@code etcd} open.
   *
   * @throws IllegalStateException if the real jetcd is also on the class path
   */
  public static Client over(Etcd etcd) {
    return over(etcd, ByteSequence.EMPTY);
  }

  /**
   * Returns a jetcd client that prefixes all keys, lock names and election names with {@code
   * namespace}. Otherwise the same as {@link #over(Etcd)}.
   */
  public static Client over(Etcd etcd, ByteSequence namespace) {
    return BridgedClient.over(etcd.connection(), requireNonNull(namespace, "namespace"));
  }
}
