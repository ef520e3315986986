/**
 * Caches: local, in-memory copies of key ranges, which a watch keeps up to date.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.KvClient#cache}, which creates a {@link
 * dev.rondo.etcd.kv.cache.KeyCache}.
 */
@NullMarked
package dev.rondo.etcd.kv.cache;

import org.jspecify.annotations.NullMarked;
