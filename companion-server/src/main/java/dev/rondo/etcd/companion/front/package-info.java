/**
 * A load balancer that offers all members at one address. It reaches them by their client ports, so
 * their faults act on it as on any client.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.front.BalancingListener}. It hands a connection to a
 * {@code SocketForwarder}, which copies bytes, or to a {@code CallDispatcher}, whose {@code
 * CallForwarder}s copy the HTTP/2 frames of one call each. {@code MemberRotation} chooses the
 * member. Everything runs on one event loop.
 */
@NullMarked
package dev.rondo.etcd.companion.front;

import org.jspecify.annotations.NullMarked;
