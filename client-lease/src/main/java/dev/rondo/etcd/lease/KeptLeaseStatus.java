package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import java.time.Duration;

/**
 * One of the {@linkplain LeaseClient#keptLeases leases that a connection keeps}, at one moment.
 *
 * @param id the lease
 * @param state never {@code CLOSED}, and {@code LOST} only for a {@link SelfHealingLease} that is
 *     not granted again yet
 * @param ttl the time to live that the server granted last
 * @param remaining the minimum time until the lease expires, if it is neither renewed nor revoked;
 *     zero if it may have expired
 */
public record KeptLeaseStatus(LeaseId id, LeaseState state, Duration ttl, Duration remaining) {}
