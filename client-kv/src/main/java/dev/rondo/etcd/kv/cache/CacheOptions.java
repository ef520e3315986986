package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.internal.Internal;
import java.util.function.Consumer;

/**
 * The options of a cache. If the range exceeds the limits when the cache is created, the creation
 * fails. If the range grows beyond them later, the cache ends with {@link CacheEnd.Exceeded}.
 */
public final class CacheOptions {
  private int maxKeys = 1_000_000;
  private long maxBytes = 256L << 20;
  private boolean keepsTrying;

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
      throw new IllegalArgumentException("maxKeys must be at least 1, but was " + keys);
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
      throw new IllegalArgumentException("maxBytes must be at least 1, but was " + bytes);
    }
    this.maxBytes = bytes;
    return this;
  }

  /**
   * Opens the cache without waiting for etcd, and never gives up on it. The cache is {@link
   * CacheState#LOADING} until it has read and watches its range. Until it has read it, reads throw
   * an exception with the code {@code UNAVAILABLE}, and listeners wait for their {@link
   * CacheListener#onStart}. To wait as well, call {@code awaitRevision(Revision.NONE)}.
   *
   * <p>If etcd refuses the cache, at first or later, the cache logs one warning, keeps its
   * contents, and tries again at least every two seconds; see {@link KeyCache#lastFailure}. It ends
   * only if the range exceeds the limits, or the connection is closed.
   */
  public CacheOptions keepTrying() {
    return keepTrying(true);
  }

  /** Sets or unsets {@link #keepTrying()}. */
  public CacheOptions keepTrying(boolean isSet) {
    this.keepsTrying = isSet;
    return this;
  }

  /** Returns whether the cache opens without etcd, and outlasts refusals. */
  public boolean keepsTrying() {
    return keepsTrying;
  }

  /** Returns the maximum number of keys. */
  public int maxKeys() {
    return maxKeys;
  }

  /** Returns the maximum size of all keys and values, in bytes. */
  public long maxBytes() {
    return maxBytes;
  }

  @Override
  public String toString() {
    return "CacheOptions[maxKeys=%s, maxBytes=%s, keepTrying=%s]"
        .formatted(maxKeys, maxBytes, keepsTrying);
  }
}
