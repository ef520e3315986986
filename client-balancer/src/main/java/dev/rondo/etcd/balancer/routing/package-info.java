/**
 * Chooses a member for each request, and defines when a waiting request must fail over to another
 * member. This package is internal.
 *
 * <p>Start with {@code RoutingRules}, which says what each verdict (the client's assessment of a
 * member's health) means for traffic. {@code PickTargets} uses those rules to list the connections
 * that each kind of request may use. {@link dev.rondo.etcd.balancer.routing.EndpointPicker} is the
 * gRPC picker, and chooses among those connections with a {@link
 * dev.rondo.etcd.balancer.routing.PickStrategy}.
 *
 * <ul>
 *   <li>Why does a call wait? Either no suitable member is connected, or the server's limit on
 *       concurrent streams has been reached. See {@code docs/decisions/connections.md}.
 *   <li>How do I add a {@code PickPolicy}? Add it to {@code PickTargets.of}, which decides which
 *       connections are eligible, and to {@code PickStrategy.of}, which decides how to choose among
 *       them. Retries bypass the strategy and go to a random eligible connection. The tests are
 *       {@code SpreadTest} and {@code MemberIdentificationTest}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.routing;

import org.jspecify.annotations.NullMarked;
