package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import java.time.Duration;

/**
 * A snapshot of one lease that the client keeps alive, as returned by {@link
 * LeaseClient#keptLeases}.
 *
 * @param id the lease ID
 * @param state the state of the lease. It is never {@code CLOSED}, and is {@code LOST} only for a
 *     {@link SelfHealingLease} that has not been granted again yet
 * @param ttl the TTL from the most recent grant or renewal
 * @param remaining how long the lease will last at least if it is neither renewed nor revoked; zero
 *     if it may have expired
 */
public record KeptLeaseStatus(LeaseId id, LeaseState state, Duration ttl, Duration remaining) {}
