package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.internal.RestoreDetector;
import io.grpc.Channel;
import java.util.function.Supplier;

/**
 * The objects that the probes of all connections share. The gRPC channel is given as a supplier,
 * because it need not exist before the first probe.
 */
public record ProbeChannel(
    Supplier<Channel> channel, ProbeCredentials credentials, RestoreDetector store) {}
