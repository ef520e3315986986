/**
 * The client for etcd's key-value API: get, put, delete, transactions, compaction and scans.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.KvClient}. For watches see {@link
 * dev.rondo.etcd.kv.watch}, for caches {@link dev.rondo.etcd.kv.cache}, and for values of your own
 * type {@link dev.rondo.etcd.kv.TypedKv}.
 *
 * <h2>Notes for maintainers</h2>
 *
 * <p>Each operation is implemented only once. {@code AsyncKvClient} builds the request, chooses the
 * RPC's entry in {@code Rpcs}, and converts the response. {@code KvClient} just waits for the
 * future. A new operation also needs a record for its result, and an options class if it has
 * options.
 *
 * <p>{@code Requests} and {@code Results} contain the conversions for the operations that can also
 * be part of a transaction. An option is a method of an options class, such as {@code PutOptions},
 * that sets a field of the request directly. It therefore works in transactions too.
 */
@NullMarked
package dev.rondo.etcd.kv;

import org.jspecify.annotations.NullMarked;
