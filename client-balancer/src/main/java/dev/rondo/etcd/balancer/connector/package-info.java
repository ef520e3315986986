/**
 * Keeps each endpoint connected, with one subchannel for each member. Not for users.
 *
 * <p>{@code EndpointConnector} decides when to start a {@code ConnectAttempt}. Its {@code
 * EndpointPool} has the connected members, and drops one for a {@code ConnectFailure}. {@code
 * FailureKind} has the advice, which {@code MistakesTest} prints.
 *
 * <p>A new setting goes from {@code ConnectionBuilder} into {@code ConnectionSettings}. {@code
 * EndpointText}, {@code Endpoints} and {@code FileText} read settings as people write them.
 */
@NullMarked
package dev.rondo.etcd.balancer.connector;

import org.jspecify.annotations.NullMarked;
