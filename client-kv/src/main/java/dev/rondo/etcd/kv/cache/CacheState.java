package dev.rondo.etcd.kv.cache;

/**
 * The state of a {@link KeyCache}, which tells you whether its contents are being kept up to date.
 */
public enum CacheState {
  /** The cache receives changes as they are made. */
  ACTIVE,
  /**
   * No member has recently confirmed that the cache is up to date. The cache stays readable, but
   * changes may arrive late or not at all. {@link KeyCache#staleness} tells you how old the
   * contents may be. A cache that is reloading becomes stale once compactions have interrupted the
   * reload twice.
   *
   * <p>A typed cache is also stale while it returns a key's last good value in place of a value
   * that it cannot decode.
   */
  STALE,
  /**
   * The cache's watch has been disconnected from its endpoint. The cache stays readable, and the
   * watch resumes as soon as possible.
   */
  DISCONNECTED,
  /**
   * The cache is reading its whole range again, and serves its previous contents in the meantime.
   * This happens if the cache has missed changes, or if it was opened with {@link
   * CacheOptions#keepTrying()} and etcd has rejected its request.
   */
  RELOADING,
  /**
   * The cache has permanently stopped, although the application did not close it. Reads throw a
   * {@link CacheEndedException}, and {@link KeyCache#end} returns the reason.
   */
  ENDED,
  /** The application closed the cache. */
  CLOSED,

  /**
   * The cache was opened with {@link CacheOptions#keepTrying()}, and has not yet both read its
   * range and started to watch it.
   */
  LOADING
}
