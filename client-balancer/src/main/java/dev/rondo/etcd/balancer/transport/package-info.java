/**
 * One TCP connection to an endpoint, and the requests that are in flight on it. This package
 * connects gRPC and Netty to the failover: it reports what happens on the wire to the package
 * {@code health}, and cancels requests that have to fail over. This package is internal.
 *
 * <p>Start with {@code EndpointConnection} and {@code CallAttempt}. A call makes one
 * <em>attempt</em>, and another for each retry. An attempt goes through these steps:
 *
 * <ol>
 *   <li>The picker in the package {@code routing} chooses an {@code EndpointConnection} for the
 *       {@code CallAttempt}.
 *   <li>If the server limits the number of concurrent streams, the attempt may have to wait for one
 *       of the connection's {@code StreamPermits}.
 *   <li>gRPC opens an HTTP/2 stream. Its tracer, an {@code AttemptStream}, records whether the
 *       request has been sent and when data arrives.
 *   <li>If the member turns out to be faulty, the package {@code member} <em>evicts</em> the
 *       attempt: it cancels the attempt, so that the call can be retried on another member. The
 *       monitor runs at a fixed interval, called a <em>tick</em>.
 * </ol>
 *
 * <p>{@code FailureReason} interprets gRPC's statuses for broken connections and for servers that
 * are not etcd. {@code ProxyTunnel} opens a tunnel through an {@code HttpProxy}. {@code
 * docs/decisions/connections.md} explains the design of stream limits and proxy support.
 */
@NullMarked
package dev.rondo.etcd.balancer.transport;

import org.jspecify.annotations.NullMarked;
