/**
 * The internal implementation of caches, which loads a range and then keeps it up to date with a
 * watch.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.cache.sync.WatchedKeyCache}.
 *
 * <p>{@code CacheContents} holds the latest snapshot, {@code CacheNotifier} calls a listener, and
 * {@code CacheWaiters} serves callers that wait for a revision. A typed cache keeps its decoded
 * values in a {@code CacheMirror}. For the reasons behind the design, see {@code
 * docs/decisions/cache.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.cache.sync;

import org.jspecify.annotations.NullMarked;
