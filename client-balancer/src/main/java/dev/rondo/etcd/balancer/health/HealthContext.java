package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.LivenessSettings;

/** The limits and measurements that all connections of one channel share. */
public record HealthContext(
    LivenessSettings limits,
    TickClock clock,
    SlowCallThreshold slowReads,
    SlowCallThreshold slowWrites) {}
