/**
 * Keeps each endpoint connected, with one TCP connection (a gRPC subchannel) for each member that
 * the endpoint leads to. This package is internal.
 *
 * <p>Start with {@code EndpointConnector}, which decides when to connect to an endpoint. It starts
 * a {@code ConnectionRace}, which runs one {@code AddressAttempt} for each try that its {@code
 * ConnectPlan} calls for. The winning connection goes into the endpoint's {@code EndpointPool},
 * which holds the connected members. {@code MemberSearch} starts more races if an endpoint may lead
 * to further members.
 *
 * <ul>
 *   <li>Which address is tried when? {@code ConnectPlan} decides that, and {@code ConnectPlanTest}
 *       lists the cases. The delays and counts are in {@code Limits.ConnectLimits}.
 *   <li>Where do the addresses come from? {@code KnownHost} runs one lookup at a time for a host,
 *       and remembers the last known addresses. {@code HostLookup} asks the hosts file, then {@code
 *       DnsClient}, and then the JDK's resolver.
 *   <li>Where does the advice in a connection error come from? A {@code ConnectFailure} describes
 *       each failed try or lost connection, and its {@code FailureKind} has the advice. {@code
 *       MistakesTest} prints the messages for common mistakes.
 *   <li>How do I add a setting? Add it to {@code ConnectionBuilder}, and pass it on in {@code
 *       ConnectionSettings}. {@code EndpointText}, {@code Endpoints} and {@code FileText} do the
 *       lenient parsing of settings that are given as text.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.connect;

import org.jspecify.annotations.NullMarked;
