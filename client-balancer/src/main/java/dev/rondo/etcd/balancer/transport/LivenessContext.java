package dev.rondo.etcd.balancer.transport;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The limits and measurements that all connections of one channel share.
 *
 * @param numbers numbers the attempts, so that their order does not depend on identity hash codes
 */
record LivenessContext(
    LivenessSettings limits,
    TickClock clock,
    SlowReadThreshold slowReads,
    RequestThroughput throughput,
    AtomicInteger numbers) {}
