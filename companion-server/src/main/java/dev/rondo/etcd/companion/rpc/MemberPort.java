package dev.rondo.etcd.companion.rpc;

import java.net.InetSocketAddress;

/**
 * An address at which a member listens, and what it serves there.
 *
 * @param address port 0 for any free port
 * @param isForMetrics whether it serves only metrics and health, and no calls of clients
 */
public record MemberPort(InetSocketAddress address, boolean hasTls, boolean isForMetrics) {}
