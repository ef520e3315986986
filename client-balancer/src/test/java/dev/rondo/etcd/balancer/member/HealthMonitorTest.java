package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.routing.PickTargets;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which connections are probed, and which are considered unresponsive. */
class HealthMonitorTest {
  private final FakeConnections fakes = new FakeConnections();
  private final FakeTime time = fakes.time;
  private final List<EndpointConnection> asked = new ArrayList<>();
  private final List<EndpointConnection> unresponsive = new ArrayList<>();
  private final ContextTimers timers = fakes.timers;
  private final HealthMonitor monitor =
      new HealthMonitor(
          timers,
          LivenessSettings.DEFAULT,
          new MonitoredBalancer(
              () -> PickTargets.NONE, () -> 0, this::judged, () -> {}, () -> {}, event -> {}));
  private final KnownCluster cluster = new KnownCluster();
  private final LeaderMonitor leaders =
      new LeaderMonitor(
          timers, cluster.leader(), Stream::empty, () -> false, monitor, event -> {}, () -> {});
  private final ProbeSchedule schedule =
      new ProbeSchedule(
          timers,
          Duration.ofNanos(Limits.IDLE),
          () -> monitor.members().stream(),
          monitor,
          leaders,
          cluster,
          age -> ProbeSchedule.NEVER);

  private void judged() {
    schedule.judged();
  }

  private final class Pool implements ConnectedMember.Owner {
    @Override
    public void reportReceived(ConnectedMember member, MemberReport report) {}

    @Override
    public void drop(EndpointConnection gone, Status why) {}

    @Override
    public void unresponsive(EndpointConnection gone) {
      unresponsive.add(gone);
    }
  }

  /** A channel that records which connection each probe is for, and never responds. */
  private final class SilentChannel extends Channel {
    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      asked.add(Objects.requireNonNull(MemberProbe.of(options)).connection());
      return new ClientCall<>() {
        @Override
        public void start(Listener<R> listener, Metadata headers) {}

        @Override
        public void request(int count) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
      };
    }

    @Override
    public String authority() {
      return "member";
    }
  }

  private EndpointConnection connected() {
    EndpointConnection connection = FakeConnections.connecting(monitor.newHealth());
    var sender =
        new ProbeChannel(
            SilentChannel::new,
            new ProbeCredentials(() -> null, () -> false),
            new RestoreDetector());

    monitor.add(new ConnectedMember(connection, sender, timers, leaders, new Pool()));
    connection.becomeReady(1, Duration.ZERO);
    schedule.update();
    return connection;
  }

  @Test
  void probesIdleConnectionsOnceAMinute() {
    EndpointConnection connection = connected();
    time.advance(Duration.ofSeconds(59));
    assertThat(asked).isEmpty();

    time.advance(Duration.ofSeconds(1));
    connection.health().liveness().dataReceived();
    time.advance(Duration.ofSeconds(59));

    assertThat(asked).containsExactly(connection);
    assertThat(unresponsive).isEmpty();
  }

  @Test
  void detectsASilentlyDroppedIdleConnectionWithoutACall() {
    EndpointConnection connection = connected();

    time.advance(Duration.ofSeconds(64));

    assertThat(unresponsive).contains(connection);
  }

  @Test
  void aConnectionThatKeepsReceivingDataIsResponsiveEvenIfAResponseIsAlwaysPending() {
    EndpointConnection connection = connected();
    time.advance(Duration.ofMinutes(1));
    assertThat(asked).containsExactly(connection);

    for (int i = 0; i < 40; i++) {
      connection.health().liveness().dataReceived();
      connection.health().liveness().expectResponse();
      time.advance(Duration.ofNanos(TICK));
    }

    assertThat(unresponsive).isEmpty();
  }
}
