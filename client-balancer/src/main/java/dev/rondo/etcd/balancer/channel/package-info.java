/**
 * Plugs Rondo into gRPC, with a channel, a name resolver and a load balancer that cover all
 * endpoints of a {@code Connection}. This package is internal.
 *
 * <p>Start with {@code EndpointChannel}, on which calls are created. Its {@code ChannelKeeper}
 * replaces the underlying gRPC channel if that channel fails permanently. Each gRPC channel has an
 * {@code EndpointBalancer}, which keeps an {@code EndpointConnector} for each endpoint. When
 * connections or verdicts change, {@code PickerPublisher} gives gRPC a new picker.
 *
 * <ul>
 *   <li>{@code Discovery} finds endpoints in DNS SRV records or in the member list. See {@code
 *       docs/decisions/connections.md}.
 *   <li>{@code MemberOverview} reports persistent member faults in the log and in metrics. Routing
 *       does not depend on it. See {@code docs/decisions/observers.md}.
 *   <li>{@code Reachability} builds the error message for calls that cannot reach any endpoint.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.channel;

import org.jspecify.annotations.NullMarked;
