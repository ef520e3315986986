package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.routing.PickTargets;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The balancer, as its {@link HealthMonitor} sees it. Used in gRPC's synchronization context.
 *
 * @param targets returns the connections that new attempts get
 * @param leaderId returns 0 if there is no leader, or it is unknown
 * @param onVerdictChanged runs when new attempts may have to go to other members than before
 */
public record MonitoredBalancer(
    Supplier<PickTargets> targets,
    LongSupplier leaderId,
    Runnable onVerdictChanged,
    Consumer<ConnectionEvent> events) {}
