/**
 * Puts one address before the members of a cluster. Start with {@link
 * dev.rondo.etcd.testing.front.Front}.
 */
@NullMarked
package dev.rondo.etcd.testing.front;

import org.jspecify.annotations.NullMarked;
