/**
 * Finds the endpoints of a connection in DNS or in the member list, and follows their changes. Not
 * for users.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.discovery.Discovery}.
 *
 * <p>It asks {@code SrvLookup} and {@code MemberLookup}; see {@code docs/decisions/connections.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.discovery;

import org.jspecify.annotations.NullMarked;
