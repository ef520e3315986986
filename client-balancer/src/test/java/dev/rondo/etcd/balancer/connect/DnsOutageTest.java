package dev.rondo.etcd.balancer.connect;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with a real DNS server when the client uses the last known address of a host. */
@Slow
@Timeout(60)
class DnsOutageTest {
  private static final String HOST = "m0.etcd.test";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose private final ScriptedServer server = memberOf(0xc1);
  @AutoClose private final TcpProxy path = TcpProxy.to("127.0.0.1", server.port());
  @AutoClose private final DnsServer dns = DnsServer.start(records());

  private static DnsRecords records() {
    return new DnsRecords().host(HOST, "127.0.0.1");
  }

  private static ScriptedServer memberOf(long clusterId) {
    var header = ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(1);
    StatusResponse status = StatusResponse.newBuilder().setHeader(header).build();
    ScriptedServer server = ScriptedServer.start();
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    return server;
  }

  private Connection connect() {
    Connection connection =
        Connection.builder()
            .endpoints("http://" + HOST + ":" + path.port())
            .dnsServers(dns.address())
            .maxConnectionsPerEndpoint(1)
            .build();
    connection.awaitReady(PATIENCE);
    return connection;
  }

  private static EndpointStatus status(Connection connection) {
    return connection.endpoints().get(0);
  }

  private static void awaitReason(Connection connection, String... parts) {
    await().untilAsserted(() -> assertThat(status(connection).reason()).contains(parts));
  }

  @Test
  void reconnectsWhileDnsRefusesQueriesAndNoticesTheEndOfTheOutage() {
    try (Connection connection = connect()) {
      dns.records(DnsRecords.refusingAll());

      path.cut();

      awaitReason(connection, "no problem detected; DNS is failing for " + HOST);
      dns.records(records());
      await().untilAsserted(() -> assertThat(log.text()).contains("DNS answers again"));
      assertThat(status(connection).reason()).isEqualTo("no problem detected");
      assertThat(log.text()).containsOnlyOnce("DNS is failing");
    }
  }

  @Test
  void forgetsTheAddressOfANameThatNoLongerExists() {
    try (Connection connection = connect()) {
      path.refuse();
      dns.records(new DnsRecords());
      await().until(() -> isNoSuchName(status(connection)));

      dns.records(DnsRecords.refusingAll());
      path.accept();

      awaitReason(connection, "cannot resolve host " + HOST, "DNS is failing");
      assertThat(status(connection).reason()).doesNotContain("last known");
      assertThat(path.accepted()).isOne();
    }
  }

  @Test
  void forgetsTheAddressOfANameWhoseAnswerIsEmpty() {
    try (Connection connection = connect()) {
      dns.records(new DnsRecords().noService(HOST)); // the name exists, but has no address

      path.cut();

      awaitReason(connection, "cannot resolve host " + HOST);
      assertThat(status(connection).reason()).doesNotContain("DNS is failing");
      assertThat(path.accepted()).isOne();
    }
  }

  private static boolean isNoSuchName(EndpointStatus status) {
    return status
        .lastFailure()
        .flatMap(why -> why.cause())
        .filter(HostLookup::isNoSuchName)
        .isPresent();
  }

  @ParameterizedTest(name = "it serves status requests: {0}")
  @ValueSource(booleans = {false, true})
  void rejectsAServerWithoutAClusterIdAtTheLastKnownAddress(boolean hasStatus) {
    try (ScriptedServer stranger = memberOf(0);
        Connection connection = connect()) {
      if (!hasStatus) {
        stranger.on(
            MaintenanceGrpc.getStatusMethod(), (request, call) -> call.fail(Status.UNIMPLEMENTED));
      }
      dns.records(DnsRecords.refusingAll());

      path.retarget("127.0.0.1", stranger.port());
      path.cut();

      awaitReason(connection, "does not report its cluster ID", "DNS is failing");
      assertThat(stranger.received(MaintenanceGrpc.getStatusMethod())).isNotEmpty();
      assertThat(status(connection).state()).isNotEqualTo(State.CONNECTED);
    }
  }
}
