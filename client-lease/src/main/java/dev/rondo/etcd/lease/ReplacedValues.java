package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Remembers the values that were previously bound to a key, so that the client can recognize one if
 * it reappears. That can happen when a put was retried on another member: the first attempt may
 * still be stuck in a frozen member or a proxy, and be applied after a newer value. Not
 * thread-safe.
 */
final class ReplacedValues {
  private static final int LIMIT = 256;

  /**
   * The hash codes of the values, oldest first. Hash codes are enough, because a collision only
   * causes a needless put of the current value.
   */
  private final Set<Integer> hashes = new LinkedHashSet<>();

  /** Adds a value, and forgets the oldest value if there are more than {@link #LIMIT}. */
  void add(Bytes value) {
    hashes.remove(value.hashCode());
    hashes.add(value.hashCode());
    if (hashes.size() > LIMIT) {
      hashes.remove(hashes.iterator().next());
    }
  }

  /**
   * Returns whether {@code value} is among the remembered values. A hash collision can cause a
   * false positive.
   */
  boolean contains(Bytes value) {
    return hashes.contains(value.hashCode());
  }
}
