package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import java.util.Optional;

/**
 * A snapshot of the state of a lease that the client keeps alive, as returned by {@link
 * LeaseHandle#status}.
 *
 * @param state the state of the lease
 * @param remaining how long the lease will last at least if it is neither renewed nor revoked; zero
 *     if it is lost, or has expired according to the client's clock
 * @param reason why the last renewal failed; empty if it was confirmed or is still in flight
 */
public record LeaseStatus(LeaseState state, Duration remaining, Optional<EtcdException> reason) {}
