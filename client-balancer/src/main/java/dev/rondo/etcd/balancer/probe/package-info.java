/**
 * Probes, which are the small requests that the client sends on its own initiative to check a
 * member. Internal; not for use by applications.
 *
 * <p>Each connection has a {@code MemberProber} for the member's status, a {@code QuorumProber} for
 * linearizable reads, and a {@code TokenCheck} for tokens that no longer work. All three send their
 * requests through the connection's {@code ProbeSender}. {@code ProbeRequest} lists those requests,
 * {@code ProbeCredentials} decides which token a request carries, and {@code ProbeResponse}
 * interprets the outcome.
 */
@NullMarked
package dev.rondo.etcd.balancer.probe;

import org.jspecify.annotations.NullMarked;
