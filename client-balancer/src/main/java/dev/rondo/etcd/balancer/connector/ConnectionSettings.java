package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.WriteSettings;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.login.UserCredentials;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a connection that never change, and that connections opened from it share. {@code
 * ConnectionBuilder} describes each.
 *
 * @param executor null for the connection's own threads
 * @param user null if calls carry no token
 * @param proxy null for none
 * @param dnsServers empty for those of the operating system
 * @param srvDomain null unless the endpoints come from SRV records and use TLS
 * @param dropIn null unless the connection takes the place of another client library
 * @param environment null unless the connection is simulated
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
    String userAgent,
    @Nullable DropInSettings dropIn,
    @Nullable Environment environment) {}
