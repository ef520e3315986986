package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.internal.RestoreDetector;
import io.grpc.Channel;
import java.util.function.Supplier;

/** What the probes of all connections share. The channel need not exist before the first probe. */
public record ProbeChannel(
    Supplier<Channel> channel, ProbeCredentials credentials, RestoreDetector store) {}
