package dev.rondo.etcd.jetcd;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.jetcd.client.BridgedClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;

/**
 * Gives jetcd's API to programs that also use Rondo's, so that they can move step by step.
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
   * Returns a client with the connection and the settings of {@code etcd}. Closing it ends its own
   * watches, renewals and waits for locks, and leaves {@code etcd} open.
   *
   * @throws IllegalStateException if jetcd itself is on the class path too
   */
  public static Client over(Etcd etcd) {
    return over(etcd, ByteSequence.EMPTY);
  }

  /** Returns a client for the keys that begin with {@code namespace}; see {@link #over(Etcd)}. */
  public static Client over(Etcd etcd, ByteSequence namespace) {
    return BridgedClient.over(etcd.connection(), requireNonNull(namespace, "namespace"));
  }
}
