/**
 * The gRPC channel over all endpoints: load balancer and one subchannel for each member. Not for
 * users.
 *
 * <p>{@link dev.rondo.etcd.balancer.channel.EndpointChannel} assembles it. {@link
 * dev.rondo.etcd.balancer.channel.EndpointBalancer} has an {@link
 * dev.rondo.etcd.balancer.channel.EndpointConnector} for each endpoint, which keeps it connected,
 * and publishes a new picker whenever one of them changes.
 *
 * <ul>
 *   <li>Why was an endpoint dropped? Its {@code ConnectorPhase} changes in {@code
 *       EndpointConnector}, for a {@code ConnectFailure}. {@code FailureKind} has the advice, which
 *       {@code MistakesTest} prints.
 *   <li>Which members are connected behind an endpoint? Its {@code EndpointPool}.
 *   <li>Which cluster is used? {@code ClusterAdmission}, {@code ClusterVote}, {@code KnownCluster};
 *       see {@code docs/decisions/connections.md}.
 *   <li>Which member leads? {@code LeaderTracker}, {@code LeaderMonitor}; see {@code
 *       docs/decisions/failover.md}.
 *   <li>A new setting of the connection goes from {@code ConnectionBuilder} into {@code
 *       ConnectionSettings}. {@code EndpointText}, {@code Endpoints} and {@code FileText} read
 *       settings as people write them.
 *   <li>What carries the calls? A {@code Transport}. {@code ChannelKeeper} replaces a channel that
 *       gRPC has given up.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.channel;

import org.jspecify.annotations.NullMarked;
