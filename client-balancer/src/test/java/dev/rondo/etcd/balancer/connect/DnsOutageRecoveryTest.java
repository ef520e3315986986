package dev.rondo.etcd.balancer.connect;

import static dev.rondo.etcd.balancer.internal.Rpcs.Kv.GET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests with real sockets a client that loses its connection while DNS is silent. The client then
 * also asks the JDK's resolver, which in this module's tests reads only a hosts file.
 */
@Timeout(120)
@Slow
class DnsOutageRecoveryTest {
  private static final String HOST = "m0.etcd.test";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose private final ScriptedServer server = ScriptedServer.start();

  @ParameterizedTest(name = "with SRV records: {0}")
  @ValueSource(booleans = {false, true})
  void callsWorkAgainOnceTheNetworkIsBack(boolean usesSrv) {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    // The client uses last known addresses only if it can check the cluster ID there.
    var status = StatusResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setClusterId(1));
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status.build()));
    try (TcpProxy path = server.proxy();
        DnsServer dns = DnsServer.start(records(path));
        Connection connection = builder(path, usesSrv).dnsServers(dns.address()).build()) {
      await().until(() -> isConnected(connection));

      dns.pause();
      path.blackhole();
      path.cut();
      await().until(() -> !isConnected(connection));
      path.heal();

      Blocking.await(
          Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
      await()
          .untilAsserted(
              () ->
                  assertThat(connection.endpoints())
                      .map(EndpointStatus::reason)
                      .singleElement()
                      .matches(reason -> reason.contains("DNS is failing")));
      await().untilAsserted(() -> assertThat(log.text()).containsOnlyOnce("Check the DNS servers"));
    }
  }

  private static DnsRecords records(TcpProxy path) {
    return new DnsRecords()
        .host(HOST, "127.0.0.1")
        .service("_etcd-client._tcp.etcd.test", 0, 0, path.port(), HOST);
  }

  private static ConnectionBuilder<Connection> builder(TcpProxy path, boolean usesSrv) {
    return usesSrv
        ? Connection.builder().discover(DnsSrv.builder("etcd.test").plaintext(true).build())
        : Connection.builder().endpoints("http://" + HOST + ":" + path.port());
  }

  private static boolean isConnected(Connection connection) {
    return connection.endpoints().stream().anyMatch(status -> status.state() == State.CONNECTED);
  }
}
