/**
 * The balancer's own requests to members. Not for users.
 *
 * <p>Each connection has a {@code MemberProber}, a {@code QuorumProber} and a {@code TokenCheck},
 * which share a {@code ProbeSender}. {@code ProbeRequest} lists what they send. {@code
 * ProbeCredentials} decides which token that carries, and {@code ProbeResponse} what its end means.
 */
@NullMarked
package dev.rondo.etcd.balancer.probe;

import org.jspecify.annotations.NullMarked;
