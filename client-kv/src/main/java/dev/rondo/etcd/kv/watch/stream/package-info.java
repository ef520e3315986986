/**
 * Multiplexes all watches of a connection on a few gRPC streams, and resumes them when a stream
 * ends. Not for users.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.watch.stream.WatchHandle}, and the state machine behind
 * it, {@code ResumableWatch}. Its keys are a {@code WatchedRange}, and the application sees its
 * {@code PublishedState}.
 *
 * <ul>
 *   <li>Which stream is a watch on? {@code WatchManager} assigns it to a {@code WatchStream}, where
 *       it has a {@code WatchPlacement}.
 *   <li>Why was it not created? {@code WatchAttempts}, and {@code CreationTimers} if the member did
 *       not respond.
 *   <li>What keeps the revision of a quiet watch recent? {@code ProgressRequests}.
 *   <li>Why did it move to another member, or not? {@code WatchMoves}.
 *   <li>Why did it end? {@code ResumableWatch.end} and its callers.
 *   <li>Who empties its {@code WatchBuffer}? {@code WatchDelivery} for a listener, a {@code
 *       BufferedWatchIterator}, or a {@code WatchSubscription}.
 *   <li>How do fragments become revisions? {@code RevisionAssembler}.
 *   <li>Which versions of etcd have which bugs? {@code MemberFixes}; see {@code
 *       docs/guide/etcd-bugs.md}.
 * </ul>
 *
 * <p>See {@code docs/decisions/watch.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.watch.stream;

import org.jspecify.annotations.NullMarked;
