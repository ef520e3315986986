package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.channel.EndpointChannel;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.observed.CallObservers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.wire.ResponseHeader;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What all calls over one connection share.
 *
 * @param channel carries the calls
 * @param reachability tells which endpoints are connected, and why others are not
 * @param inFlight all calls and streams that have not ended
 * @param budget limits retries
 * @param history detects restored clusters; belongs to the cluster of the channel
 * @param shared objects of which the connection has one each, by type
 * @param scheduler has the clock, the timers and the connection's own threads
 * @param callbacks runs the application's code
 * @param executors guards the executors of the application
 * @param events is notified of what happens to calls
 * @param observers are notified of each call
 */
public record CallContext(
    EndpointChannel channel,
    Reachability reachability,
    InFlightCalls inFlight,
    RetryBudget budget,
    RestoreDetector history,
    Map<Class<?>, Object> shared,
    Scheduler scheduler,
    Executor callbacks,
    CallbackExecutors executors,
    Consumer<ConnectionEvent> events,
    CallObservers observers) {
  /**
   * Updates the shared state after a successful call, with what the header of its response says
   * about the cluster.
   *
   * @param begun the latest known position of the store when the call began
   */
  void succeeded(Rpc<?, ?> rpc, RestoreDetector.StorePosition begun, ResponseHeader header) {
    channel.observeTerm(header.getRaftTerm());
    history.observe(begun, header, rpc.has(Rpc.Trait.CONFIRMED_REVISION));
    budget.succeeded();
  }
}
