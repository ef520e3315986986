package dev.rondo.etcd.balancer.liveness;

/** The limits and measurements that all connections of one channel share. */
public record LivenessContext(
    LivenessSettings limits,
    TickClock clock,
    SlowCallThreshold slowReads,
    SlowCallThreshold slowWrites,
    RequestThroughput throughput) {}
