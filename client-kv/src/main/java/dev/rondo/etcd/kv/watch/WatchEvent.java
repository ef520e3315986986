package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.List;
import java.util.Optional;

/** An event of a watch: a change of a key, or a notification about the watch itself. */
public interface WatchEvent {
  /** Returns the revision of a change, or the revision up to which a notification applies. */
  Revision revision();

  /** A key was written or deleted. */
  sealed interface Change extends WatchEvent {
    /** Returns the key. */
    Bytes key();

    /** Returns the previous key-value pair, if it was requested, existed and is not compacted. */
    Optional<KeyValue> prevKv();
  }

  /**
   * A key was written.
   *
   * @param kv the key-value pair after the write
   * @param prevKv the previous key-value pair, if it was requested, existed and is not compacted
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
     * Decodes the value that was written.
     *
     * @throws DecodingException if {@code codec} fails; the exception has the key and its revision
     */
    public <T> T value(Codec<T> codec) {
      return kv.value(codec);
    }

    /** Returns whether the write created the key. */
    public boolean isCreation() {
      return kv.version() == 1;
    }
  }

  /**
   * A key was deleted, or its lease expired.
   *
   * @param key the key
   * @param revision the revision of the deletion
   * @param prevKv the previous key-value pair, if it was requested and is not compacted
   */
  record Delete(Bytes key, Revision revision, Optional<KeyValue> prevKv) implements Change {
    /** Returns all components, with the key as text. */
    @Override
    public String toString() {
      return "Delete[key=%s, revision=%s, prevKv=%s]".formatted(KeyText.of(key), revision, prevKv);
    }
  }

  /**
   * All changes up to a revision were delivered; see {@link WatchOptions#progressNotify()}.
   *
   * @param revision the revision
   */
  record Progress(Revision revision) implements WatchEvent {}

  /**
   * The watch was disconnected and has resumed. No changes were missed.
   *
   * @param revision all changes up to this revision were delivered before this event
   */
  record Reconnected(Revision revision) implements WatchEvent {}

  /**
   * A page of the current contents of the range, delivered at the beginning of a watch or in place
   * of changes that it missed; see {@link WatchOptions#currentFirst()} and {@link
   * WatchOptions#resyncWhenCompacted()}. The pages follow each other in key order, and keys that
   * are in none of them do not exist. Later changes follow the last page. If the revision is
   * compacted before the last page was read, the resync starts over with a first page at a later
   * revision.
   *
   * @param revision the revision of all pages
   * @param kvs the key-value pairs of this page; may be empty
   * @param isFirst whether this is the first page
   * @param remaining the number of keys in the pages that follow
   * @param isRestored whether the store was replaced, for example by a restore from a backup, so
   *     that the revision may be lower than before
   */
  record Resynced(
      Revision revision, List<KeyValue> kvs, boolean isFirst, long remaining, boolean isRestored)
      implements WatchEvent {
    /** Copies the key-value pairs. */
    public Resynced {
      kvs = List.copyOf(kvs);
    }

    /** Returns whether this is the last page. */
    public boolean isLast() {
      return remaining == 0;
    }
  }
}
