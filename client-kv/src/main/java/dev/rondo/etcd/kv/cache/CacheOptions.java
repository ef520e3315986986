package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.internal.Internal;
import java.util.function.Consumer;

/**
 * The limits of a cache. If the range exceeds them when the cache is created, the creation fails.
 * If the range grows beyond them later, the cache ends with {@link CacheEnd.Exceeded}.
 */
public final class CacheOptions {
  private int maxKeys = 1_000_000;
  private long maxBytes = 256L << 20;

  private CacheOptions() {}

  /**
   * Returns the options that {@code options} sets.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static CacheOptions of(Consumer<CacheOptions> options) {
    CacheOptions chosen = new CacheOptions();
    options.accept(chosen);
    return chosen;
  }

  /**
   * Sets the maximum number of keys.
   *
   * @param keys at least 1; 1,000,000 by default
   */
  public CacheOptions maxKeys(int keys) {
    if (keys < 1) {
      throw new IllegalArgumentException("maxKeys must be at least 1, was " + keys);
    }
    this.maxKeys = keys;
    return this;
  }

  /**
   * Sets the maximum size of all keys and values. The cache needs about 200 bytes of heap more for
   * each key.
   *
   * @param bytes at least 1; 256 MiB by default
   */
  public CacheOptions maxBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxBytes must be at least 1, was " + bytes);
    }
    this.maxBytes = bytes;
    return this;
  }

  /** Returns the maximum number of keys. */
  public int maxKeys() {
    return maxKeys;
  }

  /** Returns the maximum size of all keys and values, in bytes. */
  public long maxBytes() {
    return maxBytes;
  }
}
