/**
 * Implements unary calls and streams on a connection: attempts, retries, deadlines and error
 * messages. This package is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.call.UnaryCall}, which is the future that the caller
 * holds. {@code AttemptSender} sends its attempts, {@code AuthenticatedSender} adds the token,
 * {@code RetrySequence} schedules the retries, and {@code FailedAttempts} combines their outcomes.
 * {@code HedgedRead} sends an overdue read to a second member. {@link
 * dev.rondo.etcd.balancer.call.RetryRules} decides whether an attempt is retried. Streams are
 * implemented by {@code GrpcStream}.
 *
 * <ul>
 *   <li>To find out why a call was or was not retried, read {@code RetryRules}, {@code
 *       Code.category} and {@code RetrySequence.mayRetry}.
 *   <li>To find out whether a failed write may have been applied, read {@code Code.outcome} and
 *       {@code AmbiguousErrors}.
 *   <li>For an error that did not come from etcd, {@code AttemptFailure} chooses the code. {@code
 *       CallFailure} builds all messages, with help from {@code PermissionAdvice}.
 *   <li>To find out which thread runs the application's callbacks, read {@code CallbackExecutors}
 *       and {@code docs/decisions/threads.md}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.call;

import org.jspecify.annotations.NullMarked;
