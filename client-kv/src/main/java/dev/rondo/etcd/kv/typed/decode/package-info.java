/**
 * Decodes for typed views. {@link dev.rondo.etcd.kv.typed.decode.TypedKeys} converts keys and
 * values. {@code DecodedContents} holds those of a cache, and {@code ChangeDelivery} calls the
 * listeners of watches and caches.
 */
@NullMarked
package dev.rondo.etcd.kv.typed.decode;

import org.jspecify.annotations.NullMarked;
