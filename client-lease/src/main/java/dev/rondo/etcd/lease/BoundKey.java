package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.Optional;

/**
 * A snapshot of the state of a bound key. A bound key is a key that you have attached to a {@link
 * SelfHealingLease} with {@code bind}, and that the client writes again whenever it disappears.
 *
 * @param key the key, without the prefix of the client's namespace
 * @param state the state of the key
 * @param failure why the last attempt to write the key failed; empty if there is no such failure
 */
public record BoundKey(Bytes key, State state, Optional<EtcdException> failure) {
  /** The state of a bound key, as far as this client knows. */
  public enum State {
    /** The client is writing the key, or is waiting for the lost lease to be granted again. */
    PENDING,
    /**
     * The key exists and is attached to the lease. If it is deleted, the client writes it again.
     */
    BOUND,
    /**
     * Somebody else has written the key, with another lease or without a lease. The client leaves
     * the key alone, and writes it again as soon as it is deleted. To overwrite the key now, call
     * {@link SelfHealingLease#bind bind} again.
     */
    TAKEN
  }

  /** Returns a description of all components, with the key shown as text. */
  @Override
  public String toString() {
    return "BoundKey[key=%s, state=%s, failure=%s]".formatted(KeyText.of(key), state, failure);
  }
}
