/**
 * Where an attempt goes, and when it has to leave: {@code RoutingRules} has the table. Not for
 * users.
 *
 * <p>{@link dev.rondo.etcd.balancer.routing.EndpointPicker} is gRPC's picker; it uses a {@link
 * dev.rondo.etcd.balancer.routing.PickStrategy} to choose among the connections.
 *
 * <ul>
 *   <li>Why does a call wait? No suitable endpoint is connected, or the server limits the streams;
 *       see {@code docs/decisions/connections.md}.
 *   <li>A new {@code PickPolicy} needs {@code PickStrategy.of}, and {@code PickTargets.of}, which
 *       says which endpoints take part. Retries go to a random endpoint. Tests: {@code SpreadTest},
 *       {@code MemberIdentificationTest}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.routing;

import org.jspecify.annotations.NullMarked;
