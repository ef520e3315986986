package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.Optional;

/** A change to one key in a cache: either a {@link Put} or a {@link Delete}. */
public sealed interface CacheChange {
  /** Returns the key that has changed. */
  Bytes key();

  /** Returns the revision of the change. */
  Revision revision();

  /**
   * A key was written.
   *
   * @param kv the key-value pair after the write
   * @param prevKv the previous key-value pair in the cache; empty if the key did not exist
   */
  record Put(KeyValue kv, Optional<KeyValue> prevKv) implements CacheChange {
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
     * @throws DecodingException if {@code codec} fails; the exception includes the key and its
     *     revision
     */
    public <T> T value(Codec<T> codec) {
      return kv.value(codec);
    }
  }

  /**
   * A key was deleted, either explicitly or because its lease expired.
   *
   * @param prevKv the key-value pair that the cache held before the deletion
   * @param revision the revision of the deletion. In a {@linkplain CacheBatch#isDifference
   *     difference}, the exact revision is unknown, so this is a revision at which the key no
   *     longer existed.
   */
  record Delete(KeyValue prevKv, Revision revision) implements CacheChange {
    @Override
    public Bytes key() {
      return prevKv.key();
    }
  }
}
