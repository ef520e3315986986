/**
 * Decodes for typed views. {@link dev.rondo.etcd.kv.typed.decode.TypedKeys} converts keys and
 * values; the other classes apply it to what a watch or a cache delivers.
 */
@NullMarked
package dev.rondo.etcd.kv.typed.decode;

import org.jspecify.annotations.NullMarked;
