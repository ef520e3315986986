package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a connection that takes the place of a plain gRPC client, on which no call may fail
 * that would have succeeded there. Such a connection also waits for host names that do not exist
 * yet, and accepts another cluster as soon as no member of the previous one is connected.
 *
 * @param patience how long a silent member is waited for: by drop-in calls that were sent to it and
 *     cannot be retried, and before it counts as unreachable
 * @param keepWarm how often an unused connection is probed, if that is more often than usual
 * @param authority that of all requests; null for that of each endpoint
 * @param retryLimit returns the limit for one call. That gets the code of each failure that a plain
 *     client would have had as well, and says whether a retry may follow.
 */
public record DropInSettings(
    Duration patience,
    Duration keepWarm,
    @Nullable String authority,
    Function<Scheduler, Predicate<Code>> retryLimit) {}
