package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.internal.Internal;
import java.util.function.Consumer;

/**
 * The options of a {@link KeyCache}: its size limits, and whether it can be opened while etcd is
 * unreachable. Set them in the lambda that you pass to {@code KvClient.cache}:
 *
 * <pre>{@code
 * KeyRange range = KeyRange.prefix("flags/");
 * try (KeyCache flags = kv.cache(range, options -> options.maxKeys(10_000).keepTrying())) {
 *   System.out.println(flags.state());
 * }
 * }</pre>
 *
 * <p>If the range already exceeds a size limit when the cache is opened, opening it fails. If the
 * range exceeds a limit later, or the cache was opened with {@link #keepTrying()}, the cache ends
 * with {@link CacheEnd.Exceeded} instead.
 *
 * <p>Not thread-safe. Do not use this object after the lambda has returned.
 */
public final class CacheOptions {
  private int maxKeys = 1_000_000;
  private long maxBytes = 256L << 20;
  private boolean keepsTrying;

  private CacheOptions() {}

  /**
   * Creates the default options, and applies the application's lambda to them.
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
   * Sets the maximum total size of all keys and values. In addition to that size, the cache needs
   * about 200 bytes of heap for each key.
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
   * Makes the cache open without waiting for etcd, and retry failed requests indefinitely. Use this
   * option if your application must be able to start while etcd is unreachable. It is off by
   * default.
   *
   * <p>The cache is in the state {@link CacheState#LOADING} until it has read its range and started
   * to watch it. Until the range has been read, reads throw an exception with the code {@code
   * UNAVAILABLE}, and {@link CacheListener#onStart} is not called. To wait for the contents, call
   * {@code awaitRevision(Revision.NONE)}.
   *
   * <p>If etcd rejects the cache's requests, whether at the start or later, the cache logs one
   * warning, keeps its contents, and retries at least every two seconds. {@link
   * KeyCache#lastFailure} returns the error. The cache ends only if the range exceeds the size
   * limits or the connection is closed.
   */
  public CacheOptions keepTrying() {
    return keepTrying(true);
  }

  /** Turns {@link #keepTrying()} on or off. */
  public CacheOptions keepTrying(boolean isSet) {
    this.keepsTrying = isSet;
    return this;
  }

  /** Returns whether {@link #keepTrying()} is set. */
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
