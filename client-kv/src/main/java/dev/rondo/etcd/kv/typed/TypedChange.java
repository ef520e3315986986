package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.Optional;

/**
 * A write or a deletion of one key in a typed view, as passed to a {@link TypedListener}.
 *
 * @param key the key without the view's prefix
 * @param value the new value; empty if the key was deleted, or its lease expired
 * @param revision the revision of the change
 * @param <T> the type of the value
 */
public record TypedChange<T>(String key, Optional<T> value, Revision revision) {
  /** Returns whether the key was deleted. */
  public boolean isDelete() {
    return value.isEmpty();
  }

  /** Returns all components except the value, which may be a secret. */
  @Override
  public String toString() {
    return "TypedChange[key=%s, isDelete=%s, revision=%s]"
        .formatted(KeyText.of(Bytes.utf8(key)), isDelete(), revision);
  }
}
