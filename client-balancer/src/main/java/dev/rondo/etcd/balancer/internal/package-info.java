/**
 * The internal API through which Rondo's other client modules use a connection. Applications must
 * not use this package.
 *
 * <p>Start with {@code Calls}, which sends calls and opens streams.
 *
 * <ul>
 *   <li>To see whether an RPC is retried and which members serve it, read its entry in {@code
 *       Rpcs}. To support a new etcd RPC, add an entry there, a method in the service's
 *       asynchronous client, and a method in the blocking client that waits for the result.
 *   <li>{@code OperationFuture} defines what happens when a caller cancels or completes a future.
 *       Each new asynchronous method needs an entry in {@code MethodCase}, so that {@code
 *       AbandonedFuturesTest} covers it.
 *   <li>{@code StreamReopener} decides where and when a failed stream is reopened.
 *   <li>{@code RestoreDetector} detects that the cluster has been restored from a backup; see
 *       {@code docs/decisions/restore.md}.
 *   <li>{@code DamageReports} says whose data the client must not trust.
 *   <li>{@code Advice} contains the remedies that error messages suggest for etcd's errors.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.internal;

import org.jspecify.annotations.NullMarked;
