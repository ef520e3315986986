/**
 * Compares reads of a local cache with reads of maps that have the same keys. Start at {@link
 * dev.rondo.etcd.benchmarks.cache.CacheBenchmark}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.cache;

import org.jspecify.annotations.NullMarked;
