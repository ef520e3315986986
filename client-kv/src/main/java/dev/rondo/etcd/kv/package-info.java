/**
 * Reads and writes keys: get, put, delete, transactions, compaction and scans.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.KvClient}. For watches see {@link
 * dev.rondo.etcd.kv.watch}, for caches {@link dev.rondo.etcd.kv.cache}, and for values of your own
 * type {@link dev.rondo.etcd.kv.TypedKv}.
 *
 * <p>Internally, each operation is written once: {@code AsyncKvClient} makes the request, names its
 * row of {@code Rpcs} and converts the response, and {@code KvClient} waits for it. A new operation
 * also needs a record for its result, and a class for its options if it has any. {@code Requests}
 * and {@code Results} are for what transactions can do as well. An option is a method of its class,
 * such as {@code PutOptions}, that sets the field of the request, for transactions too.
 */
@NullMarked
package dev.rondo.etcd.kv;

import org.jspecify.annotations.NullMarked;
