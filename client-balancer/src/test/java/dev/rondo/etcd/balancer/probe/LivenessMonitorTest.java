package dev.rondo.etcd.balancer.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.ExecutorScheduler;
import dev.rondo.etcd.balancer.liveness.ContextTimers;
import dev.rondo.etcd.balancer.liveness.LivenessSettings;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.NettyView;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.SynchronizationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which connections are probed, and which are considered unresponsive. */
class LivenessMonitorTest {
  private final FakeTime time = new FakeTime();
  private final SynchronizationContext context =
      new SynchronizationContext(
          (thread, failure) -> {
            throw new AssertionError(failure);
          });
  private final List<EndpointConnection> asked = new ArrayList<>();
  private final List<EndpointConnection> unresponsive = new ArrayList<>();
  private final LivenessMonitor monitor =
      new LivenessMonitor(
          new ContextTimers(context, new ExecutorScheduler(time, time::nanoTime, () -> 0)),
          LivenessSettings.DEFAULT,
          LivenessMonitor.KEEP_WARM_INTERVAL,
          new RecordedActions());

  private final class RecordedActions implements LivenessActions {
    @Override
    public void probe(EndpointConnection connection) {
      asked.add(connection);
    }

    @Override
    public void checkHealth(EndpointConnection connection) {}

    @Override
    public void probeQuorum(EndpointConnection connection) {}

    @Override
    public void suspicionChanged() {}

    @Override
    public boolean canServe(RequiredMember requiredMember) {
      return false;
    }
  }

  private EndpointConnection connected() {
    EndpointConnection connection =
        monitor.newConnection(
            Endpoint.parse("http://member:2379"),
            new UnconnectedSubchannel(),
            new NettyView(),
            unresponsive::add,
            () -> {});
    connection.becomeReady(Duration.ZERO);
    return connection;
  }

  @Test
  void idleConnectionsAreUsedOnceAMinute() {
    EndpointConnection connection = connected();
    time.advance(Duration.ofSeconds(59));
    assertThat(asked).isEmpty();

    time.advance(Duration.ofSeconds(1));
    connection.dataReceived();
    time.advance(Duration.ofSeconds(59));

    assertThat(asked).containsExactly(connection);
    assertThat(unresponsive).isEmpty();
  }

  @Test
  void oneThatWasForgottenOnTheWayIsFoundBeforeACallNeedsIt() {
    EndpointConnection connection = connected();

    time.advance(Duration.ofSeconds(64));

    assertThat(unresponsive).contains(connection);
  }

  @Test
  void answersCountWhereAStreamAsksAllTheTime() {
    EndpointConnection connection = connected();
    time.advance(Duration.ofMinutes(1));
    assertThat(asked).containsExactly(connection);

    for (int i = 0; i < 40; i++) {
      connection.dataReceived();
      connection.expectResponse();
      time.advance(LivenessSettings.TICK);
    }

    assertThat(unresponsive).isEmpty();
  }
}
