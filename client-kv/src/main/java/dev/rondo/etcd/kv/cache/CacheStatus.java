package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import java.time.Duration;

/**
 * A point-in-time summary of one open cache, for monitoring.
 *
 * <p>A cache that has not yet loaded its range for the first time is reported as empty, with the
 * revision {@link Revision#NONE}. Its state is then {@code RELOADING}, or {@code LOADING} if it was
 * opened with {@link CacheOptions#keepTrying()}.
 *
 * @param range the cached range, including the prefix of the cache's namespace
 * @param state the state of the cache; never {@code ENDED} or {@code CLOSED}
 * @param revision the revision of the contents
 * @param keys the number of keys
 * @param bytes the total size of the keys and values
 * @param staleness how old the contents may be; see {@link KeyCache#staleness}
 */
public record CacheStatus(
    KeyRange range,
    CacheState state,
    Revision revision,
    long keys,
    long bytes,
    Duration staleness) {

  /** Returns all components except the range, so that logging the text does not reveal any keys. */
  @Override
  public String toString() {
    return "CacheStatus[state=%s, revision=%s, keys=%s, bytes=%s, staleness=%s]"
        .formatted(state, revision, keys, bytes, DurationText.rounded(staleness));
  }
}
