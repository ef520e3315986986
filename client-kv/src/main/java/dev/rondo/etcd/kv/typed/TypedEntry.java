package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;

/**
 * A key in a typed view, with its decoded value and its metadata.
 *
 * @param key the key without the view's prefix
 * @param value the decoded value
 * @param modRevision the revision of the key's last change, which you can pass to {@code
 *     compareAndSet}
 * @param lease the lease that the key is attached to, or {@link LeaseId#NONE}
 * @param <T> the type of the value
 */
public record TypedEntry<T>(String key, T value, Revision modRevision, LeaseId lease) {
  /** Returns all components except the value, which may be a secret. */
  @Override
  public String toString() {
    return "TypedEntry[key=%s, modRevision=%s, lease=%s]"
        .formatted(KeyText.of(Bytes.utf8(key)), modRevision, lease);
  }
}
