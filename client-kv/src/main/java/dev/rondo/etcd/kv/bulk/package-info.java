/**
 * The result and the exception of the bulk operations {@code putAll}, {@code getAll} and {@code
 * deleteAll}. Start with those methods in {@code KvClient}.
 */
@NullMarked
package dev.rondo.etcd.kv.bulk;

import org.jspecify.annotations.NullMarked;
