/**
 * Multiplexes all watches of a connection over a few gRPC streams, and resumes the watches when a
 * stream ends. This package is internal.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.watch.stream.WatchHandle}, which the application holds,
 * and with {@code ResumableWatch}, the state machine behind it. {@code WatchedRange} holds the keys
 * of a watch, and {@code PublishedState} holds the state that the application sees.
 *
 * <ul>
 *   <li>Which stream is a watch on? {@code WatchManager} assigns the watch to a {@code
 *       WatchStream}, and a {@code WatchPlacement} records that assignment.
 *   <li>Why was a watch not created? See {@code WatchAttempts}, and {@code CreationTimers} if the
 *       member did not respond.
 *   <li>What keeps the resume revision of a quiet watch recent? {@code ProgressRequests}.
 *   <li>Why did a watch move to another member, or why not? See {@code WatchFailover}.
 *   <li>Why did a watch end? See {@code ResumableWatch.end} and its callers.
 *   <li>What takes events out of a {@code WatchBuffer}? {@code WatchDelivery} for a listener,
 *       {@code BufferedWatchIterator} for an iterator, and {@code WatchSubscription} for a reactive
 *       subscriber.
 *   <li>How are fragments joined into revisions? See {@code RevisionAssembler}.
 *   <li>Which etcd versions have which watch bugs? See {@code MemberFixes} and {@code
 *       docs/guide/etcd-bugs.md}.
 * </ul>
 *
 * <p>{@code docs/decisions/watch.md} gives the reasons for the design.
 */
@NullMarked
package dev.rondo.etcd.kv.watch.stream;

import org.jspecify.annotations.NullMarked;
