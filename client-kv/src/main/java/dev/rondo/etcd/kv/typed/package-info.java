/**
 * The results, the listener and the cache of typed views. A typed view stores objects of your own
 * type under a key prefix, and converts them to and from bytes with a codec.
 *
 * <p>Start with {@code KvClient.typed}, which creates a view.
 */
@NullMarked
package dev.rondo.etcd.kv.typed;

import org.jspecify.annotations.NullMarked;
