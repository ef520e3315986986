package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;

/**
 * The reason why a watch has ended although the application did not close it. A listener receives
 * the reason in {@link WatchListener#onEnd}, and an iterator or a reactive subscriber in a {@link
 * WatchEndedException}.
 *
 * <p>Later versions may add more reasons, so be prepared for other implementations of this
 * interface.
 */
public interface WatchEnd {
  /**
   * etcd has compacted the next revision that the watch needs. Read the range again and watch from
   * there. A watch with {@link WatchOptions#resyncWhenCompacted()} does that by itself instead of
   * ending.
   *
   * <p>Before 3.4.36 and 3.5.18, a compaction may also drop the deletes that were made at exactly
   * the revision of the compaction. On those versions, a watch that needs these deletes ends too,
   * and {@code revision} is then one higher than the revision of the compaction.
   *
   * @param revision the oldest revision that can still be read and watched
   */
  record Compacted(Revision revision) implements WatchEnd {}

  /**
   * etcd's data has been replaced: the cluster was restored from a backup, or the endpoints lead to
   * another cluster. Changes that the watch has delivered may have been undone, and revisions may
   * be lower than before. Read the range again and watch from there. A watch with {@link
   * WatchOptions#resyncWhenCompacted()} does that by itself instead of ending.
   *
   * @param revision the revision of the new store when the client detected the replacement
   */
  record StoreReplaced(Revision revision) implements WatchEnd {}

  /**
   * The next message for the watch is larger than the client's {@link
   * dev.rondo.etcd.balancer.ConnectionBuilder#maxResponseBytes maxResponseBytes} setting. etcd
   * cannot split this message any further: it contains either a single event, or several events
   * that together fit into the server's request size limit. All earlier events are delivered, and
   * other watches continue.
   *
   * <p>A watch with {@link WatchOptions#resyncWhenCompacted()} reads its range again instead, and
   * ends for this reason only if a key-value pair is also too large to be read.
   *
   * @param revision the revision at which to start a new watch, on a client with a higher limit, so
   *     that no change is missed; {@link Revision#NONE} if even the response to the create request
   *     was too large
   */
  record TooLarge(Revision revision) implements WatchEnd {}

  /**
   * etcd has rejected the watch permanently, for example because the user lacks a permission, or
   * because compactions keep interrupting a {@linkplain WatchEvent.Resynced resync}.
   *
   * @param failure the error, which says why etcd rejected the watch
   */
  record Refused(EtcdException failure) implements WatchEnd {}

  /** The application has closed the client, or the {@code Connection} that the watch used. */
  record ConnectionClosed() implements WatchEnd {}
}
