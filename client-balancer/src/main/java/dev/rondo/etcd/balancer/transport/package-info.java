/**
 * One connection to one endpoint, and the attempts on it. Not for users.
 *
 * <p>A {@code CallAttempt} is picked for an {@code EndpointConnection}, where it may wait for one
 * of the {@code StreamPermits}. Its {@code AttemptStream} knows whether it was sent. {@code
 * FailureReason} reads gRPC's statuses of broken connections, and of servers that are not etcd.
 * {@code ProxyHandshake} opens a tunnel through an {@code HttpProxy}; see {@code
 * docs/decisions/connections.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.transport;

import org.jspecify.annotations.NullMarked;
