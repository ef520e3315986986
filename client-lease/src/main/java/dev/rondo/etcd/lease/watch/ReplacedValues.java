package dev.rondo.etcd.lease.watch;

import dev.rondo.etcd.api.Bytes;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The values that were bound to a key before its current one. A put that was retried elsewhere may
 * still wait in a frozen member or a proxy, and bring such a value back. Used by one thread at a
 * time.
 */
public final class ReplacedValues {
  private static final int LIMIT = 256;

  /** Hash codes suffice, because a false match only puts the current value again. */
  private final Set<Integer> hashes = new LinkedHashSet<>();

  /** Adds a value, and forgets the oldest if there are too many. */
  public void add(Bytes value) {
    hashes.remove(value.hashCode());
    hashes.add(value.hashCode());
    if (hashes.size() > LIMIT) {
      hashes.remove(hashes.iterator().next());
    }
  }

  /** Returns whether {@code value} was probably added. */
  public boolean contains(Bytes value) {
    return hashes.contains(value.hashCode());
  }
}
