package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.ClusterHealth;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadObserver;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.NettyView;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.SynchronizationContext;
import java.time.Duration;

/**
 * Creates connections that have no socket and run on fake time. Randomized delays always have their
 * mean length.
 */
public final class FakeConnections {
  public final FakeTime time = new FakeTime();
  final ContextTimers timers =
      new ContextTimers(
          new SynchronizationContext(
              (thread, failure) -> {
                throw new AssertionError(failure);
              }),
          new ExecutorScheduler(time, time::nanoTime, () -> Long.MIN_VALUE));

  /**
   * Returns a {@link ClusterHealth} whose tick clock never stops once an attempt has started it.
   */
  public ClusterHealth newContext(Runnable onTick) {
    return new ClusterHealth(
        LivenessSettings.DEFAULT,
        new TickClock(
            timers,
            () -> {
              onTick.run();
              return 0;
            }),
        new ReadObserver() {});
  }

  static EndpointConnection connecting(MemberHealth health) {
    return new EndpointConnection(
        Endpoint.parse("http://member:2379"),
        new UnconnectedSubchannel(),
        new NettyView(),
        health,
        () -> {});
  }

  static EndpointConnection ready(MemberHealth health) {
    EndpointConnection connection = connecting(health);
    connection.becomeReady(1, Duration.ZERO);
    return connection;
  }
}
