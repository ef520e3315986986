package dev.rondo.etcd.balancer.connect;

import java.time.Duration;

/**
 * An SRV record.
 *
 * @param priority 0 to 65535; lower values are used first
 * @param port 0 to 65535
 * @param target the host, in lower case and without a dot at the end
 * @param ttl how long the record is valid
 */
public record SrvRecord(int priority, int port, String target, Duration ttl) {}
