package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.dns.HostLookup;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.probe.ProbeCredentials;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the channels of one connection get from it.
 *
 * @param scheme of all endpoints
 * @param credentials returns the current credentials of the client, and the authority of each
 *     endpoint
 * @param listener is notified of changes and events
 * @param hosts resolves host names
 * @param blockingExecutor runs tasks that block, such as host lookups
 * @param scheduler sends probes to members and runs timers
 * @param probeCredentials the user's token, for probes
 * @param allowsNewCluster see {@code ClusterAdmission}
 */
public record ChannelContext(
    ConnectionSettings settings,
    Endpoint.Scheme scheme,
    Supplier<CredentialBundle> credentials,
    ChannelListener listener,
    HostLookup hosts,
    Executor blockingExecutor,
    Scheduler scheduler,
    ProbeCredentials probeCredentials,
    boolean allowsNewCluster) {
  public ChannelContext {
    Executor given = blockingExecutor;
    blockingExecutor = task -> given.execute(() -> ContextClassLoaderGuard.start(task));
  }

  /** Returns at least one address, in the order in which they should be tried. May block. */
  List<SocketAddress> addresses(Endpoint endpoint) throws UnknownHostException {
    Environment simulated = settings.environment();
    return simulated == null ? hosts.addresses(endpoint) : simulated.lookUp(endpoint);
  }

  /** Returns what gRPC has to connect to, for one attempt at one of those addresses. */
  SocketAddress dial(SocketAddress address) {
    Environment simulated = settings.environment();
    return simulated == null ? address : simulated.dial((InetSocketAddress) address);
  }
}
