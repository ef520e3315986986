package dev.rondo.etcd.integration.messages;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.HostileServer;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that calls end early only where waiting is in vain. */
@Timeout(120)
class MisconfigurationTest {
  private static final String LOOPBACK = "127.0.0.1";

  private final EtcdBackend backend = EtcdBackend.any();
  @AutoClose private final HostileServer web = HostileServer.plainHttp();

  private static ConnectionBuilder<Etcd> at(String... endpoints) {
    return Etcd.builder().endpoints(endpoints).calls(call -> call.timeout(PATIENCE));
  }

  private static int port(EtcdCluster cluster) {
    return URI.create(cluster.endpoints().get(0)).getPort();
  }

  /** Requires that a call outlasts several attempts to connect, after all endpoints have failed. */
  private static void assertWaits(Etcd etcd) {
    await()
        .until(
            () ->
                etcd.connection().endpoints().stream()
                    .allMatch(status -> status.lastFailure().isPresent()));
    assertThatThrownBy(() -> etcd.kv().with(call -> call.timeout(ofSeconds(1))).get("k"))
        .isExactlyInstanceOf(EtcdException.class)
        .hasMessageContaining("no endpoint could be reached within 1 s");
  }

  @Test
  void loginsAndLeaseCallsFailFastIfTheServerIsNotEtcd() {
    try (Etcd etcd = at(web.endpoint()).user("alice", "secret").build()) {
      assertThatThrownBy(() -> etcd.kv().put("k", "v"))
          .isInstanceOf(MisconfigurationException.class);
      assertThatThrownBy(() -> etcd.leases().keep(LeaseId.of(7)))
          .isInstanceOf(MisconfigurationException.class);
      assertThatThrownBy(() -> etcd.leases().selfHealing(ofSeconds(5)))
          .isInstanceOf(MisconfigurationException.class);
    }
  }

  @Test
  void aCallerThatRetriesDoesNotSpin() {
    try (Etcd etcd = at(web.endpoint()).build()) {
      int failed = 0;
      for (; web.accepted() < 6; failed++) {
        assertThatThrownBy(() -> etcd.kv().get("k")).isInstanceOf(MisconfigurationException.class);
      }

      assertThat(failed).isLessThan(20);
    }
  }

  @Test
  void aCallWaitsForAMemberThatStartsBehindAPortForwarder() {
    try (HostileServer starting = HostileServer.closing();
        TcpProxy forwarder = TcpProxy.to(LOOPBACK, starting.port());
        Etcd etcd = at("http://" + forwarder.authority(), web.endpoint()).build();
        EtcdCluster cluster = backend.cluster().start()) {
      var put = etcd.kv().async().put("k", "v");
      assertWaits(etcd);

      forwarder.retarget(LOOPBACK, port(cluster));

      assertThat(put).succeedsWithin(PATIENCE);
    }
  }

  @Test
  void callsSucceedOnceTheEndpointIsFixedAndNoLongerFailFast() {
    try (EtcdCluster cluster = backend.cluster().start();
        TcpProxy forwarder = TcpProxy.to(LOOPBACK, web.port());
        Etcd etcd = at("http://" + forwarder.authority()).build()) {
      assertThatThrownBy(() -> etcd.kv().get("k")).isInstanceOf(MisconfigurationException.class);

      forwarder.retarget(LOOPBACK, port(cluster));
      etcd.awaitReady(PATIENCE);
      assertThat(etcd.kv().get("k")).isEmpty();
      assertThat(etcd.connection().outageReason()).isEmpty();

      forwarder.retarget(LOOPBACK, web.port());
      forwarder.cut();
      assertWaits(etcd);
    }
  }

  @Test
  void aCallWaitsWhileDnsRefusesQueries() {
    try (DnsServer dns = DnsServer.start(DnsRecords.refusingAll());
        Etcd etcd = at("http://etcd.test:2379").dnsServers(dns.address()).build()) {
      assertWaits(etcd);
    }
  }

  @Test
  void aRefusedConnectionToOneAddressDoesNotHideTheMisconfiguration() {
    try (DnsServer dns =
            DnsServer.start(new DnsRecords().host("etcd.test", LOOPBACK, "127.0.0.2", "::1"));
        Etcd etcd = at("http://etcd.test:" + web.port()).dnsServers(dns.address()).build()) {
      assertThatThrownBy(() -> etcd.kv().get("k"))
          .isInstanceOf(MisconfigurationException.class)
          .hasMessageContaining("not etcd");
    }
  }

  @Test
  void reportsAnExpiredServerCertificate() {
    try (Certificates files = Certificates.create();
        EtcdCluster cluster =
            backend.cluster().tls(files).certificate(0, files.expiredMember(0)).start();
        Etcd etcd =
            at(cluster.endpoints().get(0)).tls(Tls.builder().trust(files.ca()).build()).build()) {
      assertThatThrownBy(() -> etcd.kv().get("k"))
          .isInstanceOf(MisconfigurationException.class)
          .hasMessageContainingAll("NotAfter:", "Renew the certificate of the server");
    }
  }
}
