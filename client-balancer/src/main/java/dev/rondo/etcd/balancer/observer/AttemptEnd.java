package dev.rondo.etcd.balancer.observer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes a finished attempt. An attempt is one try to get the response to a request, and each
 * retry is another attempt. A call that consists of several requests, such as {@code transact}, has
 * several attempts even if none of them fails.
 *
 * @param endpoint the endpoint that the request was sent to; empty if no endpoint was available.
 *     For a hedged read, which is sent to a second member because the first is slow, this is the
 *     endpoint that answered first
 * @param isRetry whether an earlier attempt with the same request has failed
 * @param duration how long the attempt took, including the wait for an endpoint
 * @param failure why the attempt failed; empty if it succeeded. A quorum check that etcd answers
 *     with a permission error counts as a success, because that error confirms the quorum too
 */
public record AttemptEnd(
    Optional<Endpoint> endpoint, boolean isRetry, Duration duration, Optional<Code> failure) {}
