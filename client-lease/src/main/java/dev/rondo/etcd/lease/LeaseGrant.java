package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import java.time.Duration;

/**
 * The result of granting or renewing a lease.
 *
 * @param header the response header
 * @param id the lease ID
 * @param ttl how long the lease lasts without another renewal. etcd may grant a longer TTL than was
 *     requested
 */
public record LeaseGrant(ResponseHeader header, LeaseId id, Duration ttl) {}
