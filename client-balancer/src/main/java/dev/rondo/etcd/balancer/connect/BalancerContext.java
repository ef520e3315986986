package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.member.ClusterAdmission;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.HealthMonitor;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.member.LeaderMonitor;
import dev.rondo.etcd.balancer.member.ProbeChannel;
import io.grpc.LoadBalancer.Helper;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The objects that all {@link EndpointConnector}s of one {@code EndpointBalancer} share. A new
 * context is created whenever the gRPC channel is replaced.
 *
 * @param synchronization gRPC's synchronization context, in which all changes to endpoints run
 * @param probes sends probes to members
 * @param monitor checks the health of the member on each connection
 * @param leaders finds the etcd leader
 * @param cluster what the client knows about the cluster, which is kept when the gRPC channel is
 *     replaced
 * @param admission decides whether a member belongs to the right cluster, and so may be used
 * @param members returns the connected members of all endpoints
 * @param onChange tells the balancer that a connector or its members have changed
 * @param onStreamFreed resumes the call attempts that are waiting because of the server's limit on
 *     concurrent streams; may be run on any thread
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

  /**
   * Returns whether the client may connect to a host's last known addresses while DNS is slow or
   * failing. Such an address may have been reassigned, so the client must be able to check the
   * server there by its cluster ID. An HTTP proxy cannot be checked: it receives the proxy password
   * first, and any proxy can relay the right cluster ID. May be called on any thread.
   */
  boolean mayUseLastKnownAddresses() {
    return channel.settings().proxy() == null && cluster.isChosen();
  }

  /** Returns whether the client is connected to this member through any endpoint. */
  boolean isConnectedTo(long memberId) {
    return members.get().anyMatch(member -> member.key().memberId() == memberId);
  }

  /**
   * Returns the number of healthy voting members that are connected. A member does not count while
   * the client is checking whether it still responds, because a member gets no verdict if all
   * members fall silent together. Returns 0 if the leader is known but not connected, so that the
   * client then reconnects without a long backoff.
   */
  long servingVoters() {
    long leader = leaders.leaderId();
    return leader != 0 && !isConnectedTo(leader)
        ? 0
        : members
            .get()
            .filter(member -> member.isHealthyVoter())
            .filter(member -> !member.connection().health().isProbed())
            .count();
  }
}
