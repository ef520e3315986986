package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.liveness.ContextTimers;
import dev.rondo.etcd.balancer.probe.LivenessMonitor;
import dev.rondo.etcd.balancer.probe.MemberProbes;
import io.grpc.LoadBalancer.Helper;

/**
 * The objects that all parts of one balancer share.
 *
 * @param synchronization the context in which all changes to endpoints run
 * @param probes sends probes to members
 * @param livenessMonitor monitors every connection
 * @param cluster outlives the balancer
 * @param admission decides which members may be used
 */
record BalancerContext(
    Helper helper,
    ChannelContext channel,
    Transport transport,
    MonitoredContext synchronization,
    ContextTimers timers,
    MemberProbes probes,
    LivenessMonitor livenessMonitor,
    KnownCluster cluster,
    ClusterAdmission admission) {
  Scheduler scheduler() {
    return channel.scheduler();
  }
}
