package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.kv.watch.WatchListener;

/**
 * A listener of the client's own that takes events only as hints, and reads its keys after each
 * gap. Its watch differs from others in these ways:
 *
 * <ul>
 *   <li>The watch always resumes at the current revision, and delivers a {@code Reconnected} event
 *       in place of the changes that it has missed. So etcd never has to load history for the
 *       watch, and a compaction cannot break the watches that etcd's gRPC proxy has merged with it.
 *   <li>The watch shares its stream only with watches of the same kind. Behind a proxy, a stream
 *       creates one watch per round trip, so hundreds of them would delay the application's
 *       watches.
 *   <li>{@code KvClient.watches()}, the meters and the warning about stale watches leave it out.
 * </ul>
 */
public interface HintListener extends WatchListener {}
