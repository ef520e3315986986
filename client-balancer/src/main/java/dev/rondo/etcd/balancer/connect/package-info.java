/**
 * Keeps each endpoint connected, with one TCP connection (a gRPC subchannel) for each member that
 * the endpoint leads to. This package is internal.
 *
 * <p>Start with {@code EndpointConnector}, which decides when to connect to an endpoint. A {@code
 * ConnectAttempt} gets the host's addresses from an {@code AttemptLookup}, and starts an {@code
 * AddressAttempt} for each address. The resulting connection goes into the endpoint's {@code
 * EndpointPool}, which holds the connected members.
 *
 * <ul>
 *   <li>Where does the advice in a connection error come from? A {@code ConnectFailure} describes
 *       each failed attempt or lost connection, and its {@code FailureKind} has the advice. {@code
 *       MistakesTest} prints the messages for common mistakes.
 *   <li>How do I add a setting? Add it to {@code ConnectionBuilder}, and pass it on in {@code
 *       ConnectionSettings}. {@code EndpointText}, {@code Endpoints} and {@code FileText} do the
 *       lenient parsing of settings that are given as text.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.connect;

import org.jspecify.annotations.NullMarked;
