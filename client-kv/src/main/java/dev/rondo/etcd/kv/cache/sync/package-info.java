/**
 * Keeps caches up to date with the cluster: loads their ranges, then watches them. Not for users.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.cache.sync.WatchedKeyCache}.
 *
 * <p>{@code CacheContents} has the snapshots, {@code CacheNotifier} calls the listeners, and {@code
 * CacheWaiters} serves callers that wait for a revision. A typed cache keeps its values in a {@code
 * CacheMirror}. See {@code docs/decisions/cache.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.cache.sync;

import org.jspecify.annotations.NullMarked;
