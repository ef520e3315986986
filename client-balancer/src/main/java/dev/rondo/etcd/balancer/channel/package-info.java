/**
 * Plugs Rondo into gRPC, with a channel, a name resolver and a load balancer that cover all
 * endpoints of a {@code Connection}. This package is internal.
 *
 * <p>Start with {@code EndpointChannel}, on which calls are created. Its {@code ChannelKeeper}
 * replaces the underlying gRPC channel if that channel fails permanently. Each gRPC channel has an
 * {@code EndpointBalancer}, which keeps an {@code EndpointConnector} for each endpoint. When
 * connections or verdicts change, {@code PickerPublisher} gives gRPC a new picker. {@code
 * Reachability} builds the error message for calls that cannot reach any endpoint.
 */
@NullMarked
package dev.rondo.etcd.balancer.channel;

import org.jspecify.annotations.NullMarked;
