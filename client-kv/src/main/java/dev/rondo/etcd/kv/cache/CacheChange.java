package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.Optional;

/** A change of a key in a cache. */
public sealed interface CacheChange {
  /** Returns the key. */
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
     * @throws DecodingException if {@code codec} fails; the exception has the key and its revision
     */
    public <T> T value(Codec<T> codec) {
      return kv.value(codec);
    }
  }

  /**
   * A key was deleted, or its lease expired.
   *
   * @param prevKv the previous key-value pair in the cache
   * @param revision the revision of the deletion; in a {@linkplain CacheBatch#isDifference
   *     difference}, a revision at which the key did not exist
   */
  record Delete(KeyValue prevKv, Revision revision) implements CacheChange {
    @Override
    public Bytes key() {
      return prevKv.key();
    }
  }
}
