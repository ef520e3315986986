package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.List;
import java.util.Optional;

/**
 * An event that a watch delivers: either a {@link Change} to a key ({@link Put} or {@link Delete}),
 * or a notification about the watch itself ({@link Progress}, {@link Reconnected} or {@link
 * Resynced}). Events are immutable.
 *
 * <pre>{@code
 * WatchListener listener = batch -> batch.forEachEvent(event -> {
 *   if (event instanceof WatchEvent.Put put) {
 *     System.out.println(put.key().utf8() + " is now " + put.value().utf8());
 *   } else if (event instanceof WatchEvent.Delete delete) {
 *     System.out.println(delete.key().utf8() + " was deleted");
 *   }
 * });
 * try (Watch watch = kv.watch(KeyRange.prefix("orders/"), listener)) {
 *   serve();
 * }
 * }</pre>
 *
 * <p>Later versions may add more kinds of notifications, so ignore events that you do not know. A
 * {@code Change} will always be a {@code Put} or a {@code Delete}.
 */
public interface WatchEvent {
  /**
   * Returns the revision of this event. For a change, that is the revision at which the change was
   * made. For {@link Progress} and {@link Reconnected}, it is the revision up to which the watch
   * has delivered all changes. For {@link Resynced}, it is the revision at which the range was
   * read.
   */
  Revision revision();

  /** A change to one key: a {@link Put} or a {@link Delete}. */
  sealed interface Change extends WatchEvent {
    /** Returns the key that was written or deleted. */
    Bytes key();

    /**
     * Returns the key-value pair as it was before this change. The result is empty if {@link
     * WatchOptions#prevKv()} is not set, if the key did not exist, or if etcd has compacted the
     * previous revision.
     */
    Optional<KeyValue> prevKv();
  }

  /**
   * A key was created or updated.
   *
   * @param kv the key-value pair after the write
   * @param prevKv the key-value pair before the write; empty if {@link WatchOptions#prevKv()} is
   *     not set, if the key did not exist, or if etcd has compacted the previous revision
   */
  record Put(KeyValue kv, Optional<KeyValue> prevKv) implements Change {
    @Override
    public Bytes key() {
      return kv.key();
    }

    @Override
    public Revision revision() {
      return kv.modRevision();
    }

    /** Returns the value that was written. */
    public Bytes value() {
      return kv.value();
    }

    /**
     * Returns the value that was written, decoded with {@code codec}.
     *
     * @throws DecodingException if {@code codec} fails; the exception includes the key and its
     *     revision
     */
    public <T> T value(Codec<T> codec) {
      return kv.value(codec);
    }

    /** Returns true if this write created the key, and false if it updated an existing key. */
    public boolean isCreation() {
      return kv.version() == 1;
    }
  }

  /**
   * A key was deleted, either explicitly or because its lease expired or was revoked.
   *
   * @param key the deleted key
   * @param revision the revision of the deletion
   * @param prevKv the key-value pair before the deletion; empty if {@link WatchOptions#prevKv()} is
   *     not set, or if etcd has compacted the previous revision
   */
  record Delete(Bytes key, Revision revision, Optional<KeyValue> prevKv) implements Change {
    /** Returns a description of this event, in which the key is shown as text. */
    @Override
    public String toString() {
      return "Delete[key=%s, revision=%s, prevKv=%s]".formatted(KeyText.of(key), revision, prevKv);
    }
  }

  /**
   * A notification that the watch has delivered all changes up to a revision. A watch delivers this
   * event only if {@link WatchOptions#progressNotify()} is set.
   *
   * @param revision the revision up to which all changes have been delivered
   */
  record Progress(Revision revision) implements WatchEvent {}

  /**
   * A notification that the watch was disconnected and has resumed. No changes are lost: changes
   * that were made during the disconnect follow this event.
   *
   * @param revision the revision up to which all changes were delivered before this event
   */
  record Reconnected(Revision revision) implements WatchEvent {}

  /**
   * One page of the current contents of the watched range. A watch with {@link
   * WatchOptions#currentFirst()} begins with these pages. A watch with that option or with {@link
   * WatchOptions#resyncWhenCompacted()} also delivers them in place of changes that it has missed,
   * for example because of a compaction.
   *
   * <p>The pages arrive in key order, and later changes follow the last page. A key that is on none
   * of the pages does not exist at {@code revision}. If you keep a copy of the range that others
   * read, do not clear it at the first page. Either build a new copy and switch to it after the
   * last page, or compare each page with the same interval of keys in the copy.
   *
   * <p>Do not save {@code revision} as a checkpoint before you have processed the last page. A
   * watch that resumed from it would not deliver the remaining pages.
   *
   * <p>If etcd compacts {@code revision} before the last page has been read, the watch starts over
   * with a new first page at a later revision. After three such restarts, the next compaction ends
   * the watch with {@link WatchEnd.Refused}.
   *
   * @param revision the revision at which the range was read, which is the same for all pages
   * @param kvs the key-value pairs of this page; may be empty
   * @param isFirst whether this is the first page
   * @param remaining the number of keys in the pages that follow; 0 on the last page
   * @param isRestored whether the range is being read because etcd's data was replaced, for example
   *     by a restore from a backup, or because earlier events may have come from a corrupt member.
   *     If so, {@code revision} may be lower than the revisions of earlier events, and a value may
   *     differ although its mod revision is the same
   */
  record Resynced(
      Revision revision, List<KeyValue> kvs, boolean isFirst, long remaining, boolean isRestored)
      implements WatchEvent {
    /** Creates a page with a copy of the list of key-value pairs. */
    public Resynced {
      kvs = List.copyOf(kvs);
    }

    /** Returns whether this is the last page. */
    public boolean isLast() {
      return remaining == 0;
    }
  }
}
