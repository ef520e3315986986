/**
 * Finds the endpoints of a connection in DNS SRV records or in the cluster's member list, and keeps
 * them up to date. This package is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.discovery.Discovery}, which periodically runs {@code
 * SrvLookup} and {@code MemberLookup}. See {@code docs/decisions/connections.md} for the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.discovery;

import org.jspecify.annotations.NullMarked;
