package dev.rondo.etcd.integration.settings;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the builder's {@code connectTimeout}, with a TCP proxy in front of the member. */
@Timeout(90)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ConnectTimeoutSettingTest {
  @AutoClose private final TcpProxy proxy;
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  ConnectTimeoutSettingTest(SingleMember member) {
    URI endpoint = URI.create(member.cluster().endpoints().get(0));
    this.proxy = TcpProxy.to(endpoint.getHost(), endpoint.getPort());
  }

  private Etcd connect(Duration timeout) {
    return Etcd.builder()
        .endpoints(proxy.authority())
        .connectTimeout(timeout)
        .listener(events::add)
        .build();
  }

  @Test
  void aShortTimeoutEndsAnAttemptThatHangsAndTheClientTriesAgain() {
    proxy.blackhole();
    try (Etcd etcd = connect(Duration.ofMillis(700))) {
      await().until(() -> !events.isEmpty());
      proxy.heal();

      etcd.awaitReady(PATIENCE);

      assertThat(events.get(0).toString()).contains("no response from the server within 700 ms");
    }
  }

  /** The handshake and the first request both take longer than the default timeout of 3 s. */
  @Test
  void aLongTimeoutLetsTheFirstAttemptSucceedOnASlowNetwork() {
    proxy.delay(TcpProxy.Direction.TO_CLIENT, Duration.ofSeconds(4));
    try (Etcd etcd = connect(Duration.ofMinutes(1))) {
      etcd.awaitReady(Duration.ofMinutes(1));
      await().until(() -> events.stream().anyMatch(ConnectionEvent.Connected.class::isInstance));

      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    }
  }

  @Test
  void aLongTimeoutDoesNotDelayTheRecoveryFromAConnectionThatIsStuck() {
    proxy.blackhole();
    try (Etcd etcd =
        Etcd.builder()
            .endpoints(proxy.authority())
            .maxConnectionsPerEndpoint(1)
            .connectTimeout(Duration.ofHours(1))
            .build()) {
      await().until(() -> proxy.accepted() > 0);
      proxy.forget();
      proxy.heal();

      etcd.awaitReady(PATIENCE);

      assertThat(proxy.accepted()).isGreaterThan(1);
    }
  }

  @Test
  void aSlowAttemptSucceedsAlthoughFurtherConnectionsAreRefused() {
    proxy.delay(TcpProxy.Direction.TO_CLIENT, Duration.ofSeconds(4));
    try (TcpProxy refusing = TcpProxy.to("127.0.0.1", proxy.port());
        Etcd etcd =
            Etcd.builder()
                .endpoints(proxy.authority())
                .maxConnectionsPerEndpoint(1)
                .connectTimeout(Duration.ofMinutes(1))
                .build()) {
      refusing.refuse();
      await().until(() -> proxy.accepted() > 0);
      proxy.retarget("127.0.0.1", refusing.port());

      etcd.awaitReady(PATIENCE);

      assertThat(proxy.accepted()).isGreaterThan(1);
    }
  }

  @Test
  void rejectsATimeoutOutsideItsRangeWhenItIsSet() {
    String rule = "connectTimeout must be between 100 ms and 1 h, but was ";

    assertIsRejected(Duration.ZERO, rule + "0 s");
    assertIsRejected(Duration.ofSeconds(-1), rule + "-1 s");
    assertIsRejected(Duration.ofMillis(99), rule + "99 ms");
    assertIsRejected(Duration.ofDays(30), rule + "30 days");
  }

  private static void assertIsRejected(Duration timeout, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Etcd.builder().connectTimeout(timeout))
        .withMessage(message);
  }
}
