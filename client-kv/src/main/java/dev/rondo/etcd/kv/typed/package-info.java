/**
 * The values, listener and cache of a typed view, which {@code KvClient.typed} makes from a prefix
 * and a codec.
 */
@NullMarked
package dev.rondo.etcd.kv.typed;

import org.jspecify.annotations.NullMarked;
