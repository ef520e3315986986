package dev.rondo.etcd.api.internal;

import java.util.Optional;

/**
 * Recognizes the keys of locks and elections outside the code that creates them. The last segment
 * of such a key begins with the hexadecimal ID of the key's lease, or with {@code r} and that ID.
 */
public final class LockKeys {
  private LockKeys() {}

  /**
   * Returns what follows the lease ID in {@code key}, or empty if the key is not named after {@code
   * lease}. Nothing follows in the keys of etcd's own locks, and {@code -number} follows in
   * Rondo's.
   */
  public static Optional<String> afterLease(String key, long lease) {
    String id = Long.toString(lease, 16);
    int segment = key.lastIndexOf('/') + 1;
    int start = key.startsWith("r", segment) ? segment + 1 : segment;
    return lease != 0 && key.startsWith(id, start)
        ? Optional.of(key.substring(start + id.length()))
        : Optional.empty();
  }
}
