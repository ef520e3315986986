package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.cluster.ClusterAdmission;
import dev.rondo.etcd.balancer.cluster.ConnectedMember;
import dev.rondo.etcd.balancer.cluster.KnownCluster;
import dev.rondo.etcd.balancer.cluster.LeaderMonitor;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.monitor.HealthMonitor;
import dev.rondo.etcd.balancer.probe.ProbeChannel;
import dev.rondo.etcd.balancer.search.MemberSearch;
import io.grpc.LoadBalancer.Helper;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The objects that all connectors of one balancer share.
 *
 * @param synchronization the context in which all changes to endpoints run
 * @param probes sends probes to members
 * @param monitor judges the member of every connection
 * @param leaders finds the leader
 * @param cluster outlives the balancer
 * @param admission decides which members may be used
 * @param members returns those that are connected, behind any endpoint
 * @param onChange tells the balancer that a connector or its members have changed
 * @param onStreamFreed lets attempts start that have waited for a stream; runs on any thread
 */
public record BalancerContext(
    Helper helper,
    ChannelContext channel,
    MonitoredContext synchronization,
    ContextTimers timers,
    ProbeChannel probes,
    HealthMonitor monitor,
    LeaderMonitor leaders,
    KnownCluster cluster,
    ClusterAdmission admission,
    MemberSearch search,
    Supplier<Stream<ConnectedMember>> members,
    Runnable onChange,
    Runnable onStreamFreed) {
  Scheduler scheduler() {
    return channel.scheduler();
  }

  /** Returns whether this member is connected, behind any endpoint. */
  boolean isConnectedTo(long memberId) {
    return members.get().anyMatch(member -> member.key().memberId() == memberId);
  }

  /** Returns how many sound voters are connected; 0 if the leader is known, and not connected. */
  long servingVoters() {
    long leader = leaders.leaderId();
    return leader != 0 && !isConnectedTo(leader)
        ? 0
        : members.get().filter(member -> member.monitored().isSoundVoter()).count();
  }
}
