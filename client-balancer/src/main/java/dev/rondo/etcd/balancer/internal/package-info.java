/**
 * The parts of a connection that Rondo's client modules share. Not for users.
 *
 * <p>Start with {@code Calls}, which makes calls and opens streams.
 *
 * <ul>
 *   <li>Is an RPC retried, and which members serve it? Its row in {@code Rpcs}. A new RPC of etcd
 *       needs a row there, a method in the asynchronous client of its service, and one in the
 *       blocking client that awaits it.
 *   <li>What happens when a caller ends a future? {@code OperationFuture}. A new asynchronous
 *       method needs a line in {@code MethodCase}, for {@code AbandonedFuturesTest}.
 *   <li>Where and when is a stream opened again? {@code StreamReopener}.
 *   <li>Was the cluster restored from a backup? {@code RestoreDetector}; see {@code
 *       docs/decisions/restore.md}.
 *   <li>Which advice does a message give for an error of etcd? {@code Advice}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.internal;

import org.jspecify.annotations.NullMarked;
