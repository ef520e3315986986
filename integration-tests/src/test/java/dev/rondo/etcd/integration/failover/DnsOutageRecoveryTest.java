package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client that loses all of its connections while DNS is silent. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(120)
class DnsOutageRecoveryTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Parameter EtcdBackend backend;

  @ParameterizedTest(name = "with SRV records: {0}")
  @ValueSource(booleans = {false, true})
  void callsWorkAgainOnceTheNetworkIsBack(boolean usesSrv) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        TcpProxy first = pathTo(cluster, 0);
        TcpProxy second = pathTo(cluster, 1);
        TcpProxy third = pathTo(cluster, 2)) {
      List<TcpProxy> paths = List.of(first, second, third);
      try (DnsServer dns = DnsServer.start(records(paths));
          Etcd etcd = builder(paths, usesSrv).dnsServers(dns.address()).build()) {
        await().until(() -> connected(etcd) == 3);

        dns.pause();
        paths.forEach(TcpProxy::blackhole);
        paths.forEach(TcpProxy::cut);
        await().until(() -> connected(etcd) == 0);
        paths.forEach(TcpProxy::heal);

        etcd.kv().put("key", "value");
        await().until(() -> connected(etcd) == 3);
        await()
            .untilAsserted(
                () ->
                    assertThat(etcd.connection().endpoints())
                        .allMatch(status -> status.reason().contains("DNS is failing")));
        await()
            .untilAsserted(() -> assertThat(log.text()).containsOnlyOnce("Check the DNS servers"));
      }
    }
  }

  private static TcpProxy pathTo(EtcdCluster cluster, int member) {
    URI url = URI.create(cluster.member(member).endpoint());
    return TcpProxy.to(url.getHost(), url.getPort());
  }

  private static DnsRecords records(List<TcpProxy> paths) {
    var records = new DnsRecords();
    for (int i = 0; i < paths.size(); i++) {
      String host = Certificates.memberName(i);
      records.host(host, "127.0.0.1");
      records.service("_etcd-client._tcp.etcd.test", 0, 0, paths.get(i).port(), host);
    }
    return records;
  }

  private static ConnectionBuilder<Etcd> builder(List<TcpProxy> paths, boolean usesSrv) {
    if (usesSrv) {
      return Etcd.builder().discover(DnsSrv.builder("etcd.test").plaintext(true).build());
    }
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      urls.add("http://" + Certificates.memberName(i) + ":" + paths.get(i).port());
    }
    return Etcd.builder().endpoints(urls);
  }

  private static long connected(Etcd etcd) {
    return etcd.connection().endpoints().stream()
        .filter(status -> status.state() == State.CONNECTED)
        .count();
  }
}
