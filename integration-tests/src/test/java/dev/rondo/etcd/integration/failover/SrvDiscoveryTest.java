package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.JdkTrustStore;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the discovery of clusters by DNS SRV records. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(120)
class SrvDiscoveryTest {

  @Parameter EtcdBackend backend;

  /**
   * Returns host records for all members, and SRV records for the first {@code offered} of them.
   */
  private static DnsRecords records(EtcdCluster cluster, String service, int offered) {
    var records = new DnsRecords();
    for (int i = 0; i < cluster.members().size(); i++) {
      URI url = URI.create(cluster.member(i).endpoint());
      records.host(Certificates.memberName(i), url.getHost());
      if (i < offered) {
        records.service(service, 0, 0, url.getPort(), Certificates.memberName(i));
      }
    }
    return records;
  }

  private static List<String> connected(Etcd etcd) {
    return etcd.connection().endpoints().stream()
        .filter(status -> status.state() == EndpointStatus.State.CONNECTED)
        .map(status -> status.endpoint().toString())
        .toList();
  }

  @Test
  void theSecureServiceIsUsedAndEachTargetVerifiedUnderItsOwnName() {
    try (Certificates certificates = Certificates.withDnsNames();
        EtcdCluster cluster = backend.cluster().members(3).tls(certificates).start();
        DnsServer dns =
            DnsServer.start(
                records(cluster, "_etcd-client-ssl._tcp.etcd.test", 3)
                    .service("_etcd-client._tcp.etcd.test", 0, 0, 1, Certificates.memberName(0)));
        Etcd etcd =
            Etcd.builder()
                .discover(DnsSrv.of("etcd.test."))
                .dnsServers(dns.address())
                .tls(Tls.builder().trust(certificates.ca()).build())
                .build()) {
      etcd.kv().put("a", "1");

      List<String> expected =
          IntStream.range(0, 3)
              .mapToObj(
                  i ->
                      "https://"
                          + Certificates.memberName(i)
                          + ":"
                          + URI.create(cluster.member(i).endpoint()).getPort())
              .toList();
      await()
          .untilAsserted(
              () -> assertThat(connected(etcd)).containsExactlyInAnyOrderElementsOf(expected));
      cluster.member(0).kill();
      assertThat(etcd.kv().get("a").orElseThrow().value().utf8()).isEqualTo("1");
    }
  }

  @Test
  void discoversAllMembersFromASingleSrvRecord() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        DnsServer dns = DnsServer.start(records(cluster, "_etcd-client._tcp.etcd.test", 1));
        Etcd etcd =
            Etcd.builder()
                .discover(DnsSrv.builder("etcd.test").plaintext(true).build())
                .dnsServers(dns.address())
                .followMembers(byHostName(cluster))
                .build()) {
      awaitConnectedByHostName(etcd, cluster);

      etcd.kv().put("a", "1");
    }
  }

  @Test
  @SuppressWarnings("try") // the trust store is only closed
  void hostsFromTheMemberListAreVerifiedUnderTheirOwnNamesInAnyDomain() {
    String seed = "seed.shop.test";
    try (Certificates certificates = Certificates.withDnsNames();
        SystemProperty trustStore = JdkTrustStore.replaceWith(certificates);
        EtcdCluster cluster =
            backend
                .cluster()
                .members(2)
                .tls(certificates)
                .certificate(0, certificates.dns(seed, Certificates.memberName(0)))
                .start();
        DnsServer dns =
            DnsServer.start(
                records(cluster, "", 0)
                    .host(seed, Certificates.memberAddress(0))
                    .service(
                        "_etcd-client-ssl._tcp.shop.test",
                        0,
                        0,
                        URI.create(cluster.member(0).endpoint()).getPort(),
                        seed));
        Etcd etcd =
            Etcd.builder()
                .discover(DnsSrv.of("shop.test"))
                .dnsServers(dns.address())
                .followMembers(byHostName(cluster))
                .build()) {
      awaitConnectedByHostName(etcd, cluster);
    }
  }

  @Test
  void oneEndpointWithFollowMembersReachesMembersWhoseCertificatesShareNoName() {
    try (Certificates certificates = Certificates.withDnsNames();
        EtcdCluster cluster =
            backend
                .cluster()
                .members(3)
                .tls(certificates)
                .certificate(0, certificates.dns(Certificates.memberName(0)))
                .certificate(1, certificates.dns(Certificates.memberName(1)))
                .certificate(2, certificates.dns(Certificates.memberName(2)))
                .start();
        DnsServer dns = DnsServer.start(records(cluster, "", 0));
        Etcd etcd =
            Etcd.builder()
                .endpoints(named(cluster, cluster.member(0).endpoint()))
                .followMembers(byHostName(cluster))
                .dnsServers(dns.address())
                .tls(Tls.builder().trust(certificates.ca()).build())
                .build()) {
      etcd.kv().put("a", "1");
      awaitConnectedByHostName(etcd, cluster);

      cluster.member(0).kill();

      assertThat(etcd.kv().get("a")).isPresent();
    }
  }

  /** Follows the member list, with the members' host names in place of their addresses. */
  private static MemberSync byHostName(EtcdCluster cluster) {
    return MemberSync.builder()
        .interval(Duration.ofSeconds(1))
        .mapping(url -> Optional.of(named(cluster, url)))
        .build();
  }

  private static void awaitConnectedByHostName(Etcd etcd, EtcdCluster cluster) {
    List<String> all = cluster.endpoints().stream().map(url -> named(cluster, url)).toList();
    await()
        .untilAsserted(() -> assertThat(connected(etcd)).containsExactlyInAnyOrderElementsOf(all));
  }

  private static String named(EtcdCluster cluster, String url) {
    int member = cluster.endpoints().indexOf(url);
    URI advertised = URI.create(url);
    return advertised.getScheme()
        + "://"
        + Certificates.memberName(member)
        + ":"
        + advertised.getPort();
  }
}
