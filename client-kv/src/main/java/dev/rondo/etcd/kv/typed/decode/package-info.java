/**
 * The internal implementation of typed views. Start with {@link
 * dev.rondo.etcd.kv.typed.decode.TypedKeys}, which converts keys and values. {@code
 * DecodedContents} holds the decoded values of a typed cache, and {@code ChangeDelivery} calls the
 * listeners of typed watches and caches.
 */
@NullMarked
package dev.rondo.etcd.kv.typed.decode;

import org.jspecify.annotations.NullMarked;
