package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.Optional;

/**
 * A key that is bound to a {@link SelfHealingLease}, as it was at one moment.
 *
 * @param key the key
 * @param state its state
 * @param failure why the last attempt to put it failed
 */
public record BoundKey(Bytes key, State state, Optional<EtcdException> failure) {
  /** The state of a bound key, as far as this client knows. */
  public enum State {
    /** The key is being put, or waits for the lease to be granted again. */
    PENDING,
    /** The key exists with the current lease. If it is deleted, it is put again. */
    BOUND,
    /**
     * Somebody else has written the key, with another lease or with none. It is put again as soon
     * as it is deleted. Another {@link SelfHealingLease#bind bind} overwrites it.
     */
    TAKEN
  }

  /** Returns all components, with the key as text. */
  @Override
  public String toString() {
    return "BoundKey[key=%s, state=%s, failure=%s]".formatted(KeyText.of(key), state, failure);
  }
}
