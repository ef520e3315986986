package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.ListenerCalls;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The changes between two snapshots of a cache, as passed to {@link CacheListener#onChange}.
 * Immutable.
 *
 * <p>Normally, the changes are in the order in which they were made, and all changes of one
 * revision (that is, of one transaction) are in the same batch. A batch can also be a
 * <i>difference</i>, which contains only the net change of each key, in key order. A listener
 * receives a difference when the cache had to reload its range, for example because etcd has
 * compacted changes that the cache missed, or when the listener has fallen too far behind.
 *
 * @param revision the revision of the cache after these changes
 * @param changes the changes; never empty
 * @param isDifference whether this batch is a difference, so intermediate changes may be missing
 */
public record CacheBatch(Revision revision, List<CacheChange> changes, boolean isDifference) {
  /** Creates a batch with an immutable copy of {@code changes}, which must not be empty. */
  public CacheBatch {
    changes = List.copyOf(changes);
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("changes must not be empty");
    }
  }

  /**
   * Calls {@code action} for each change, in order. If {@code action} throws an exception, this
   * method logs a warning with the change's revision and continues with the next change. With a
   * plain loop over {@link #changes}, an exception would skip the rest of the batch.
   */
  public void forEachChange(Consumer<? super CacheChange> action) {
    Objects.requireNonNull(action, "action");
    for (CacheChange change : changes) {
      ListenerCalls.runOrSkip("a change", change.revision(), () -> action.accept(change));
    }
  }
}
