package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.connect.HostLookup;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.SystemTexts;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests calls while no endpoint can be reached. */
@Timeout(60)
class OutageTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final ScriptedServer server = ScriptedServer.start();

  @AfterEach
  void close() {
    server.close();
  }

  private static RangeResponse get(Connection connection, Consumer<CallSettings.Builder> changes) {
    Calls calls = Calls.over(connection);
    return Blocking.await(
        calls
            .with(calls.settings().with(changes))
            .call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  private static void awaitOutage(Connection connection) {
    await()
        .until(
            () ->
                connection.endpoints().stream()
                    .allMatch(status -> status.state() == EndpointStatus.State.DISCONNECTED));
  }

  @Test
  void aCallWithoutWaitForReadyFailsAtOnceWithTheReason() {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    try (Connection connection = Connection.builder().endpoints(server.endpoint()).build()) {
      get(connection, call -> call.waitForReady(false)); // waits while the endpoint is connecting
      server.stop();
      awaitOutage(connection);

      assertThatThrownBy(
              () -> get(connection, call -> call.waitForReady(false).timeout(Duration.ofDays(1))))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.UNAVAILABLE))
          .hasMessageStartingWith(
              "get: no endpoint could be reached: "
                  + server.endpoint()
                  + ": "
                  + SystemTexts.CONNECTION_REFUSED);
      server.restart();
      get(connection, call -> {});
    }
  }

  @Test
  void logsTheStartAndEndOfAnOutageOnce() {
    try (Connection connection = Connection.builder().endpoints(server.endpoint()).build()) {
      connection.awaitReady(PATIENCE);
      server.stop();
      awaitOutage(connection);
      await().until(() -> log.text().contains("WARN"));
      server.restart();
      connection.awaitReady(PATIENCE);
      await().until(() -> log.text().contains("INFO"));
    }

    assertThat(log.text().lines())
        .hasSize(2)
        .first()
        .asString()
        .contains(
            "no endpoint can be reached: "
                + server.endpoint()
                + ": "
                + SystemTexts.CONNECTION_REFUSED);
  }

  @Test
  void closingWhileAHostIsLookedUpLogsNothing() throws IOException {
    try (DatagramSocket dns = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      dns.setSoTimeout((int) PATIENCE.toMillis());
      Connection connection =
          Connection.builder()
              .endpoints("http://m0.etcd.test:" + server.port())
              .dnsServers((InetSocketAddress) dns.getLocalSocketAddress())
              .build();
      dns.receive(new DatagramPacket(new byte[512], 512));

      connection.close();

      await().until(() -> !isLookingUp());
    }
    assertThat(log.text()).isEmpty();
  }

  private static boolean isLookingUp() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().startsWith(HostLookup.class.getPackageName()));
  }
}
