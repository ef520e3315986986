package dev.rondo.etcd.balancer.internal;

import com.google.protobuf.ByteString;

/**
 * A key that the user may read. With it, a heartbeat succeeds for a narrow role too, and shows the
 * revision of the store.
 *
 * @param isProxied whether a proxy may keep the stream open through a restore. Then only that
 *     revision reveals the restore, so it is worth a login
 */
public record ReadableKey(ByteString key, boolean isProxied) {}
