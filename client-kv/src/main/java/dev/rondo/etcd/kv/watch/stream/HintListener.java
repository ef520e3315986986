package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.kv.watch.WatchListener;

/**
 * A listener of the client's own that takes events only as hints, and reads its keys after each
 * gap. Its watch differs from others in two ways:
 *
 * <ul>
 *   <li>The watch always resumes at the current revision, and delivers a {@code Reconnected} event
 *       in place of the changes that it has missed. So etcd never has to load history for the
 *       watch, and a compaction cannot break the watches that etcd's gRPC proxy has merged with it.
 *   <li>{@code KvClient.watches()}, the meters and the warnings about watches leave it out.
 * </ul>
 */
public interface HintListener extends WatchListener {}
