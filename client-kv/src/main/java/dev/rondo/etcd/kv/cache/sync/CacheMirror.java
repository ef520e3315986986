package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.balancer.internal.time.BackgroundCodec;
import dev.rondo.etcd.kv.cache.CacheChange;
import java.util.List;

/** Keeps another form of the contents of a cache, which is never older than they are. */
public interface CacheMirror {
  /**
   * Called with each step of the contents, before readers can see it. The first step puts all keys.
   * Calls are made one at a time, on a thread of the connection that may block.
   */
  void apply(List<CacheChange> changes);

  /** Returns the codec that {@link #apply} waits for. */
  BackgroundCodec<?> codec();

  /** Releases the contents, once the cache can no longer be read. May be called again. */
  void clear();
}
