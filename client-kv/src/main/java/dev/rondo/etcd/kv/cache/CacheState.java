package dev.rondo.etcd.kv.cache;

/** The state of a cache. */
public enum CacheState {
  /** The cache receives changes as they are made. */
  ACTIVE,
  /**
   * No member confirms that the cache is current. It keeps its contents, and changes may be late or
   * not come at all; see {@link KeyCache#staleness}.
   */
  STALE,
  /**
   * The watch of the cache lost its endpoint. The cache keeps its contents, and the watch resumes
   * as soon as it can.
   */
  DISCONNECTED,
  /**
   * The cache missed changes, or was refused and {@linkplain CacheOptions#keepTrying() keeps
   * trying}. It keeps its contents while it reads the range again.
   */
  RELOADING,
  /** The cache ended by itself for a {@linkplain CacheEnd reason}. */
  ENDED,
  /** The application closed the cache. */
  CLOSED,

  /** A cache that {@linkplain CacheOptions#keepTrying() keeps trying} is not yet in service. */
  LOADING
}
