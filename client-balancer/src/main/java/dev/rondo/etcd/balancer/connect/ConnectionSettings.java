package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.WriteSettings;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a {@code Connection}. Connections that are opened from it with {@code
 * connectTo} share these settings. {@code ConnectionBuilder} documents each setting.
 *
 * @param executor the application's executor for callbacks, or null to use the connection's own
 *     threads
 * @param user the user's credentials, or null if calls carry no token
 * @param proxy the HTTP proxy, or null to connect directly
 * @param dnsServers the DNS servers, or an empty list to use the operating system's DNS servers
 * @param srvDomain the domain of the SRV records; null unless the endpoints come from SRV records
 *     and use TLS
 * @param dropIn null unless the connection is a drop-in replacement for another client library, as
 *     in the jetcd bridge
 * @param environment the simulated environment, or null for a real connection
 */
public record ConnectionSettings(
    CallSettings calls,
    WriteSettings writes,
    int maxResponseBytes,
    @Nullable Executor executor,
    PickPolicy policy,
    LivenessSettings liveness,
    Duration connectTimeout,
    int maxConnectionsPerEndpoint,
    GrpcTuning tuning,
    @Nullable UserCredentials user,
    @Nullable HttpProxy proxy,
    List<InetSocketAddress> dnsServers,
    @Nullable SrvDomain srvDomain,
    TlsSettingNames tlsSettingNames,
    String userAgent,
    @Nullable DropInSettings dropIn,
    @Nullable Environment environment) {
  public static final Duration DEFAULT_CONNECT_TIMEOUT =
      Duration.ofNanos(ConnectLimits.DEFAULT_TIMEOUT);
}
