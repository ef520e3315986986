package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.kv.watch.WatchListener;

/**
 * The listener of a watch that the client keeps for its own bookkeeping. {@code KvClient.watches()}
 * and the meters leave such a watch out.
 */
public interface UnlistedListener extends WatchListener {}
