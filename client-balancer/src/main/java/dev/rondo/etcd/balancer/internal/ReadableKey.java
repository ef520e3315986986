package dev.rondo.etcd.balancer.internal;

import com.google.protobuf.ByteString;

/**
 * A key that the user is known to have read permission for. The watch heartbeat reads this key, so
 * that it succeeds and returns the store's revision even if the user's role allows only a few keys.
 *
 * @param isProxied whether the stream may go through a proxy, which can keep it open while etcd is
 *     restored from a backup. Only the heartbeat's revision then reveals the restore, so the client
 *     logs in if that is necessary to get the revision.
 */
public record ReadableKey(ByteString key, boolean isProxied) {}
