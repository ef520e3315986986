/**
 * Multiplexes all watches of a connection on a few gRPC streams, and resumes them when a stream
 * ends. Not for users.
 *
 * <p>Start with {@link dev.rondo.etcd.kv.watch.stream.WatchHandle}, and the state machine behind
 * it, {@code ResumableWatch}.
 */
@NullMarked
package dev.rondo.etcd.kv.watch.stream;

import org.jspecify.annotations.NullMarked;
