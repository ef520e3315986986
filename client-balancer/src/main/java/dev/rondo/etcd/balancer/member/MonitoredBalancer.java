package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.routing.PickTargets;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of the gRPC load balancer that its {@link HealthMonitor} needs. Used in gRPC's
 * synchronization context.
 *
 * @param targets returns the connections to which new attempts are routed
 * @param leaderId returns the ID of the etcd leader, or 0 if there is no leader or it is unknown
 * @param onJudged runs at each tick, as soon as all members have been judged
 * @param onComparisonStarted runs when slow reads have started a latency comparison
 * @param onVerdictChanged runs when a verdict has changed, so that the routing can be updated
 * @param events receives the events about slow members
 */
public record MonitoredBalancer(
    Supplier<PickTargets> targets,
    LongSupplier leaderId,
    Runnable onJudged,
    Runnable onComparisonStarted,
    Runnable onVerdictChanged,
    Consumer<ConnectionEvent> events) {}
