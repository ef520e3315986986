package dev.rondo.etcd.balancer.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests SRV records that change so that they list only the members of another cluster. */
@Slow
@Timeout(60)
class SrvClusterIdTest {
  private static final long OWN_ID = 0xc1;
  private static final long FOREIGN_ID = 0xf0;

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  @AutoClose private final ScriptedServer own = memberOf(OWN_ID);
  @AutoClose private final ScriptedServer foreign = memberOf(FOREIGN_ID);
  @AutoClose private final DnsServer dns = DnsServer.start(naming(own));

  private static ScriptedServer memberOf(long clusterId) {
    var header = ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(1);
    StatusResponse status = StatusResponse.newBuilder().setHeader(header).build();
    ScriptedServer server = ScriptedServer.start();
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    return server;
  }

  private static DnsRecords naming(ScriptedServer server) {
    return new DnsRecords()
        .ttl(1)
        .host("m.etcd.test", "127.0.0.1")
        .service("_etcd-client._tcp.etcd.test", 0, 0, server.port(), "m.etcd.test");
  }

  private Connection connectAndChangeTheRecords(boolean allowsNewCluster) {
    Connection connection =
        Connection.builder()
            .discover(DnsSrv.builder("etcd.test").plaintext(true).build())
            .dnsServers(dns.address())
            .allowNewCluster(allowsNewCluster)
            .listener(events::add)
            .build();
    await()
        .until(
            () ->
                connection.endpoints().stream()
                    .anyMatch(status -> status.state() == EndpointStatus.State.CONNECTED));
    dns.records(naming(foreign));
    return connection;
  }

  @Test
  void theOtherClusterIsRejectedAndTheReasonNamesTheSetting() {
    try (Connection connection = connectAndChangeTheRecords(false)) {
      await()
          .untilAsserted(
              () ->
                  assertThat(connection.outageReason().orElse(""))
                      .contains("allowNewCluster(true) to let DNS choose another cluster"));

      assertThat(events).noneMatch(ClusterChanged.class::isInstance);
    }
  }

  @Test
  void theOtherClusterIsUsedIfTheApplicationAllowsThat() {
    try (Connection connection = connectAndChangeTheRecords(true)) {
      await().until(() -> events.contains(new ClusterChanged(OWN_ID, FOREIGN_ID)));

      await()
          .until(
              () ->
                  connection.endpoints().stream()
                      .anyMatch(status -> status.state() == EndpointStatus.State.CONNECTED));
    }
  }
}
