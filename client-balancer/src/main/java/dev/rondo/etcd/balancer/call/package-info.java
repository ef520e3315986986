/**
 * Unary calls and streams over a connection: attempts, retries, deadlines and failures. Not for
 * users.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.call.UnaryCall}, the future of the caller. {@code
 * AttemptSender} makes its attempts, {@code AuthenticatedSender} adds the token, {@code
 * RetrySequence} orders the retries, and {@code FailedAttempts} adds up their outcomes. {@code
 * HedgedRead} sends a late read to a second member. {@link dev.rondo.etcd.balancer.call.RetryRules}
 * decides whether an attempt is retried.
 *
 * <ul>
 *   <li>Why was a call retried, or not? {@code RetryRules}, {@code Code.category}, {@code
 *       RetrySequence.mayRetry}.
 *   <li>May a failed write have been applied? {@code Code.outcome}, {@code AmbiguousErrors}.
 *   <li>Which code has an error that no server sent? {@code AttemptFailure} classifies it, and
 *       {@code CallFailure} makes the message, with {@code PermissionAdvice}.
 *   <li>On which thread does the application's callback run? {@code CallbackExecutors}; see {@code
 *       docs/decisions/threads.md}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.call;

import org.jspecify.annotations.NullMarked;
