package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.EtcdException;

/**
 * The reason why a cache has ended, which means that it has permanently stopped although the
 * application did not close it. Later versions may add cases, so a {@code switch} needs a {@code
 * default} branch.
 */
public interface CacheEnd {
  /**
   * The range is larger than {@link CacheOptions#maxKeys(int)} or {@link
   * CacheOptions#maxBytes(long)} allows. The cache stops loading as soon as it detects this, so
   * both numbers are lower bounds.
   *
   * @param keys the range has at least this many keys
   * @param bytes the keys and values in the range have at least this total size, in bytes
   */
  record Exceeded(long keys, long bytes) implements CacheEnd {}

  /**
   * The request to read or watch the range was rejected with an error that a retry does not fix,
   * such as a missing permission. A cache that was opened with {@link CacheOptions#keepTrying()}
   * retries instead of ending.
   *
   * @param failure the error
   */
  record Refused(EtcdException failure) implements CacheEnd {}

  /** The client's {@code Connection} was closed. */
  record ConnectionClosed() implements CacheEnd {}
}
