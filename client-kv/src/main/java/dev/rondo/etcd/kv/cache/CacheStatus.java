package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;

/**
 * One of the open caches of a connection, at one moment. Until its range is loaded for the first
 * time, a cache is empty, at {@link Revision#NONE}, and {@code RELOADING}, or {@code LOADING} if it
 * keeps trying.
 *
 * @param range the cached keys, with the prefix of the cache's namespace
 * @param state never {@code ENDED} or {@code CLOSED}
 * @param revision the revision of the contents
 * @param keys the number of keys
 * @param bytes the size of the keys and values
 * @param staleness see {@link KeyCache#staleness}
 */
public record CacheStatus(
    KeyRange range,
    CacheState state,
    Revision revision,
    long keys,
    long bytes,
    Duration staleness) {

  /** Creates the status of a cache that is current. */
  public CacheStatus(KeyRange range, CacheState state, Revision revision, long keys, long bytes) {
    this(range, state, revision, keys, bytes, Duration.ZERO);
  }

  /** Returns all components except the range, so that the text can be logged. */
  @Override
  public String toString() {
    return "CacheStatus[state=%s, revision=%s, keys=%s, bytes=%s, staleness=%s]"
        .formatted(state, revision, keys, bytes, DurationText.rounded(staleness));
  }
}
