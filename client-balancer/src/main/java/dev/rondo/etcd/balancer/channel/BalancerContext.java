package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.MonitoredContext;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.monitor.HealthMonitor;
import dev.rondo.etcd.balancer.probe.ProbeSender;
import io.grpc.LoadBalancer.Helper;

/**
 * The objects that all parts of one balancer share.
 *
 * @param synchronization the context in which all changes to endpoints run
 * @param probes sends probes to members
 * @param monitor judges the member of every connection
 * @param leaders finds the leader
 * @param cluster outlives the balancer
 * @param admission decides which members may be used
 */
record BalancerContext(
    Helper helper,
    ChannelContext channel,
    Transport transport,
    MonitoredContext synchronization,
    ContextTimers timers,
    ProbeSender probes,
    HealthMonitor monitor,
    LeaderMonitor leaders,
    KnownCluster cluster,
    ClusterAdmission admission) {
  Scheduler scheduler() {
    return channel.scheduler();
  }
}
