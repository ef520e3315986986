/**
 * Resolves host names and DNS SRV records. The lookups block, so callers run them outside gRPC's
 * threads. This package is internal.
 *
 * <p>Start with {@code HostLookup}, which resolves the host of an endpoint. {@code DnsClient} sends
 * the queries. {@code KnownHost} remembers the last known addresses of a host, for the time in
 * which DNS is slow or failing.
 */
@NullMarked
package dev.rondo.etcd.balancer.dns;

import org.jspecify.annotations.NullMarked;
