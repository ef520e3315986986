/** Sends writes: with guards, exactly once, or both. Start at {@code WriteSender}. */
@NullMarked
package dev.rondo.etcd.kv.write;

import org.jspecify.annotations.NullMarked;
