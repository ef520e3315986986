package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.balancer.internal.runtime.BackgroundCodec;
import dev.rondo.etcd.kv.cache.CacheChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A second representation of a cache's contents, such as the decoded values of a typed cache. The
 * cache updates the mirror before it publishes a snapshot, so the mirror is never older than the
 * cache.
 */
public interface CacheMirror {
  /**
   * Applies one update of the cache, before readers of the cache can see that update. The first
   * call has a put for every key. Calls are made one at a time, on one of the connection's threads,
   * and may block.
   */
  void apply(List<CacheChange> changes);

  /**
   * Returns for how long the mirror has kept an old value in place of one that it could not apply;
   * empty if the mirror has no such value.
   */
  Optional<Duration> outdatedFor();

  /** Returns the codec that {@link #apply} runs and waits for. */
  BackgroundCodec<?> codec();

  /**
   * Releases the mirrored contents. Called once the cache can no longer be read, possibly more than
   * once.
   */
  void clear();
}
