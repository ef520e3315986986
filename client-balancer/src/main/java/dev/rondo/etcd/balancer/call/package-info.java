/**
 * Unary calls and streams over a connection: attempts, retries, deadlines and failures. Not for
 * users.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.call.UnaryCall}, the future of the caller. {@code
 * AttemptSender} makes its attempts, {@code AuthenticatedSender} adds the token, {@code
 * RetrySequence} orders the retries, and {@code FailedAttempts} adds up their outcomes. {@link
 * dev.rondo.etcd.balancer.call.RetryRules} decides whether an attempt is retried.
 */
@NullMarked
package dev.rondo.etcd.balancer.call;

import org.jspecify.annotations.NullMarked;
