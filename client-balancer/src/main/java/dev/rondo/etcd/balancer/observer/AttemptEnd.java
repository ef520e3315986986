package dev.rondo.etcd.balancer.observer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.time.Duration;
import java.util.Optional;

/**
 * The end of an attempt to get the response to one request. A call of several requests, such as
 * {@code transact}, has several attempts even if none fails.
 *
 * @param endpoint where the request went; empty if no endpoint was available. If a late read was
 *     also sent to a second member, the one that answered first
 * @param isRetry whether an earlier attempt with the same request has failed
 * @param duration how long it took, including the wait for an endpoint
 * @param failure why it failed; empty if the server has responded without an error, or has
 *     confirmed the quorum for a health check
 */
public record AttemptEnd(
    Optional<Endpoint> endpoint, boolean isRetry, Duration duration, Optional<Code> failure) {}
