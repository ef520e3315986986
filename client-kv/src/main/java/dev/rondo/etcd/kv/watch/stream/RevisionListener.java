package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;

/**
 * The listener of a cache. It also receives a {@link WatchEvent.Progress} for revisions that
 * changed only slots. Other listeners do not: one that writes would be called for its own write
 * again.
 */
public interface RevisionListener extends WatchListener {
  /**
   * Returns whether the watch is handed out at once, and reads its range again where another one
   * would fail or end. It has to begin with the current contents.
   */
  boolean keepsTrying();

  /** Called when an attempt of such a watch has failed for another reason than the last one. */
  void onFailure(EtcdException failure);
}
