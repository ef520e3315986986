package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.observed.ListenerCalls;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Changes between two snapshots of a cache.
 *
 * <p>Changes are normally in the order in which they were made, and all changes of one revision,
 * that is of one transaction, are in the same batch. A batch can also be a <i>difference</i>: it
 * then has only the final change of each key, in key order. Listeners receive a difference when
 * intermediate changes were compacted, or when the listener was too slow.
 *
 * @param revision the revision of the cache after these changes
 * @param changes at least one
 * @param isDifference whether intermediate changes may have been left out
 */
public record CacheBatch(Revision revision, List<CacheChange> changes, boolean isDifference) {
  /** Copies the changes. */
  public CacheBatch {
    changes = List.copyOf(changes);
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("changes must not be empty");
    }
  }

  /**
   * Calls {@code action} with each change, in order. If it throws an exception, this logs a warning
   * with the revision, and goes on with the next change. A loop over {@link #changes} would skip
   * the rest of the batch.
   */
  public void forEachChange(Consumer<? super CacheChange> action) {
    Objects.requireNonNull(action, "action");
    for (CacheChange change : changes) {
      ListenerCalls.runOrSkip("a change", change.revision(), () -> action.accept(change));
    }
  }
}
