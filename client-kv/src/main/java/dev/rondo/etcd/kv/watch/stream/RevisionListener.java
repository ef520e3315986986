package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;

/**
 * The watch listener of a cache. Unlike other listeners, it receives a {@link WatchEvent.Progress}
 * for revisions that changed only slots, the helper keys of exactly-once writes. Other listeners
 * must not get that event, because a listener that makes an exactly-once write would be called
 * again as a result of its own write.
 */
public interface RevisionListener extends WatchListener {
  /**
   * Returns whether the watch keeps trying. Such a watch is returned to the caller immediately,
   * without waiting for etcd, and reads its range again in situations in which other watches fail
   * or end. It must have the option {@code currentFirst}.
   */
  boolean keepsTrying();

  /**
   * Called when an attempt of a watch that {@linkplain #keepsTrying keeps trying} has failed,
   * unless the previous attempt failed with the same error code.
   */
  void onFailure(EtcdException failure);
}
