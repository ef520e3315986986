package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.dns.HostLookup;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.transport.LivenessSettings;
import io.grpc.Metadata;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the channels of one connection.
 *
 * @param scheme of all endpoints
 * @param credentials returns the current credentials of the client, and the authority of each
 *     endpoint
 * @param maxResponseBytes the maximum size of a response
 * @param listener is notified of changes and events
 * @param hosts resolves host names
 * @param proxy through which all endpoints are reached; null for none
 * @param lookupExecutor runs host lookups, which block
 * @param scheduler sends probes to members and runs timers
 * @param policy how to choose among the connected endpoints
 * @param liveness when a connection is unresponsive
 * @param addToken adds the token of the connection's user to headers, if there is one; never blocks
 * @param allowsNewCluster whether a single endpoint may change to another cluster
 * @param tuning the user's gRPC settings
 */
public record ChannelSettings(
    Endpoint.Scheme scheme,
    Supplier<CredentialBundle> credentials,
    int maxResponseBytes,
    ChannelListener listener,
    HostLookup hosts,
    @Nullable HttpProxy proxy,
    Executor lookupExecutor,
    ScheduledExecutorService scheduler,
    PickPolicy policy,
    LivenessSettings liveness,
    Consumer<Metadata> addToken,
    boolean allowsNewCluster,
    GrpcTuning tuning) {
  public ChannelSettings {
    Executor given = lookupExecutor;
    lookupExecutor = lookup -> given.execute(() -> ContextClassLoaderGuard.start(lookup));
  }
}
