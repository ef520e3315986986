package dev.rondo.etcd.balancer.transport;

/** The limits and measurements that all connections of one channel share. */
record LivenessContext(
    LivenessSettings limits,
    TickClock clock,
    SlowReadThreshold slowReads,
    RequestThroughput throughput) {}
