/**
 * Watches, which notify an application of every change to a key or a range of keys.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.KvClient#watch}. It takes a {@link
 * dev.rondo.etcd.kv.watch.WatchListener} and optional {@link dev.rondo.etcd.kv.watch.WatchOptions},
 * and returns a {@link dev.rondo.etcd.kv.watch.Watch}. The listener receives batches of {@link
 * dev.rondo.etcd.kv.watch.WatchEvent}s. To consume the events in a blocking loop instead, use a
 * {@link dev.rondo.etcd.kv.watch.WatchIterator}.
 */
@NullMarked
package dev.rondo.etcd.kv.watch;

import org.jspecify.annotations.NullMarked;
