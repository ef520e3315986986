package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Settings for a connection that acts as a drop-in replacement for an ordinary gRPC client. The
 * jetcd bridge uses them. The goal is that no call fails if it would have succeeded with the
 * ordinary client. For the same reason, a drop-in connection waits for host names that do not exist
 * yet, and follows a new cluster ID even if its endpoints lead to only one member.
 *
 * @param silenceTimeout how long the client waits for an unresponsive member. This timeout applies
 *     to drop-in calls that were sent to the member and cannot be retried. It also determines when
 *     the member counts as unreachable.
 * @param keepWarm the interval at which an idle TCP connection is probed. It applies only if it is
 *     shorter than the usual interval.
 * @param authority the HTTP/2 authority for all requests, or null to use each endpoint's own
 *     authority
 * @param retryLimit creates the retry limit for one call. The limit is a predicate that receives
 *     the code of each failure that an ordinary client would also have seen, and returns whether
 *     the call may be retried.
 */
public record DropInSettings(
    Duration silenceTimeout,
    Duration keepWarm,
    @Nullable String authority,
    Function<Scheduler, Predicate<Code>> retryLimit) {}
