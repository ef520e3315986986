package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.member.ProbeCredentials;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings and services that a {@code Connection} provides to its gRPC channel. If the channel
 * is replaced, the new channel gets the same context.
 *
 * @param scheme the URL scheme, which all endpoints have in common
 * @param credentials returns the client's current TLS credentials, which also determine the HTTP/2
 *     authority of each endpoint
 * @param listener is notified of status changes and events
 * @param hosts resolves host names
 * @param knownHosts remembers the addresses of the hosts
 * @param blockingExecutor runs tasks that block, such as reading the hosts file
 * @param scheduler provides the clock and the timers, for example for probes
 * @param probeCredentials provides the user's token for probes
 * @param allowsNewCluster whether the client may switch to a new cluster ID; see {@code
 *     ClusterAdmission}
 * @param requiredMember the only member that the channel accepts, or null to accept any member
 */
public record ChannelContext(
    ConnectionSettings settings,
    Endpoint.Scheme scheme,
    Supplier<CredentialBundle> credentials,
    ChannelListener listener,
    HostLookup hosts,
    KnownHosts knownHosts,
    Executor blockingExecutor,
    Scheduler scheduler,
    ProbeCredentials probeCredentials,
    boolean allowsNewCluster,
    @Nullable RequiredMember requiredMember) {
  public ChannelContext {
    Executor given = blockingExecutor;
    blockingExecutor = task -> given.execute(() -> ContextClassLoaderGuard.start(task));
  }

  /** Returns the server to which the client opens sockets: the HTTP proxy, or else the endpoint. */
  Endpoint peer(Endpoint endpoint) {
    HttpProxy proxy = settings.proxy();
    return proxy == null ? endpoint : proxy.address();
  }

  /** Returns the object that looks up the endpoint's {@link #peer}. */
  KnownHost host(Endpoint endpoint) {
    return knownHosts.get(peer(endpoint), this);
  }

  /** Starts a lookup without blocking; see {@link HostLookup#addresses}. */
  CompletableFuture<List<SocketAddress>> lookUp(Endpoint peer, Executor blocking) {
    Environment simulated = settings.environment();
    return simulated == null ? hosts.addresses(peer, blocking) : simulated.lookUp(peer);
  }

  /**
   * Returns the address to pass to gRPC for one connection attempt. This is {@code address} itself,
   * unless the network is simulated.
   */
  SocketAddress dial(SocketAddress address) {
    Environment simulated = settings.environment();
    return simulated == null ? address : simulated.dial((InetSocketAddress) address);
  }

  /** Returns whether the network is simulated, and the server at this address has sent GOAWAY. */
  boolean hasSimulatedGoAway(SocketAddress dialed) {
    Environment simulated = settings.environment();
    return simulated != null && simulated.hasSentGoAway(dialed);
  }
}
