/**
 * Helpers that Rondo's own modules share: copy-free access to {@code Bytes}, formatting of keys and
 * URLs for messages, and TTL validation. Applications must not use this package.
 */
@NullMarked
package dev.rondo.etcd.api.internal;

import org.jspecify.annotations.NullMarked;
