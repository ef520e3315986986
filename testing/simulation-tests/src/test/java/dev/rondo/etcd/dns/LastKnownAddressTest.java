package dev.rondo.etcd.dns;

import static dev.rondo.etcd.dns.DnsScenario.status;
import static dev.rondo.etcd.dns.DnsScenario.urls;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.dns.DnsScenario.Dns;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests on simulated time what the client does while DNS is slow or failing. */
class LastKnownAddressTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose private final DnsScenario scenario = new DnsScenario();
  private final SimulatedCluster cluster = scenario.cluster;
  private final SimulatedProcess process = scenario.process;

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "SERVFAIL", "SILENT"})
  void reconnectsAtTheLastKnownAddress(Dns fault) {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = fault;

    scenario.cutConnections();

    assertThat(scenario.timeToReconnect(connection)).isLessThan(ofMillis(600));
    KvClient.over(connection).put("key", "value");
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void callsWorkAgainSoonAfterTheNetworkWasLostDuringADnsOutage(Dns fault) {
    KvClient kv = KvClient.over(scenario.connect(scenario.builder(), "m0", "m1", "m2"));
    scenario.dns = fault;
    process.links().forEach(NetworkLink::block);
    CompletableFuture<?> read = kv.async().get("key");
    cluster.advance(ofMillis(4_500));

    scenario.cutConnections();
    process.links().forEach(NetworkLink::heal);

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofSeconds(1));
  }

  @Test
  void findsAllMembersBehindOneNameAgainWithoutDns() {
    scenario.records.put("all", cluster.members().stream().map(SimulatedMember::endpoint).toList());
    Connection connection = scenario.connect(scenario.builder(), "all");
    scenario.dns = Dns.SILENT;

    scenario.cutConnections();
    cluster.advance(ofSeconds(3));

    assertThat(status(connection).members()).hasSize(3);
  }

  @Test
  void anEndpointThatReturnsToTheListKeepsItsAddresses() {
    Connection connection = scenario.connect(scenario.builder(), "m0", "m1");
    connection.replaceEndpoints(urls("m1"));
    cluster.advance(ofMinutes(1));
    scenario.dns = Dns.SILENT;

    connection.replaceEndpoints(urls("m0", "m1"));
    cluster.advance(ofSeconds(1));

    assertThat(connection.endpoints()).hasSize(2).allMatch(each -> each.state() == State.CONNECTED);
  }

  @Test
  void lookupsDoNotPileUpInALongOutage() {
    scenario.connect(scenario.builder().connectTimeout(ofMinutes(1)), "m0");
    scenario.dns = Dns.SILENT;
    scenario.mostLookupsInFlight = 0;

    scenario.cutConnections();
    scenario.member(0).freeze();
    cluster.advance(ofMinutes(5));
    scenario.member(0).kill();
    cluster.advance(ofMinutes(5));

    assertThat(scenario.mostLookupsInFlight).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void statusErrorsAndOneWarningReportTheOutageUntilDnsAnswersAgain(Dns fault) {
    Connection connection = scenario.connect(scenario.builder(), "m0", "m1", "m2");
    scenario.dns = fault;

    cluster.members().forEach(SimulatedMember::kill);

    assertThatThrownBy(() -> KvClient.over(connection).get("key"))
        .hasMessageContainingAll("DNS is failing for m0", "uses the last known addresses");
    assertThat(status(connection).lastFailure().orElseThrow().reason())
        .containsOnlyOnce("DNS is failing for m0");

    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofMinutes(5));
    assertThat(status(connection).state()).isEqualTo(State.CONNECTED);
    assertThat(status(connection).lastFailure()).isEmpty();
    assertThat(status(connection).reason()).contains("DNS is failing for m0");

    scenario.dns = Dns.HEALTHY;
    cluster.advance(ofSeconds(20));
    assertThat(connection.endpoints()).noneMatch(each -> each.reason().contains("DNS"));
    assertThat(log.text()).containsOnlyOnce("Check the DNS servers");
    int atTheEnd = scenario.lookups;
    cluster.advance(ofHours(1));
    assertThat(scenario.lookups).isEqualTo(atTheEnd);
  }

  @Test
  void aClientThatStartsWhileDnsIsSilentSaysSo() {
    scenario.dns = Dns.SILENT;

    assertThatThrownBy(() -> KvClient.over(scenario.start(scenario.builder(), "m0")).get("key"))
        .hasMessageContaining("still connecting; DNS is failing for m0 (no answer within 3 s)");
  }

  @Test
  void doesNotUseTheLastKnownAddressOfAnHttpProxy() {
    Connection connection =
        scenario.connect(scenario.builder().httpProxy("http://shop:secret@m0:3128"), "etcd");
    scenario.dns = Dns.SERVFAIL;
    int dialed = process.front().dialed();

    scenario.cutConnections();
    cluster.advance(ofMinutes(1));

    assertThat(process.front().dialed()).isEqualTo(dialed);
    assertThat(status(connection).reason()).contains("DNS is failing for m0");
  }

  @Test
  void anEndpointThatReturnsToTheListDoesNotKeepAnOldDnsProblem() {
    Connection connection = scenario.connect(scenario.builder(), "m0", "m1");
    scenario.dns = Dns.SERVFAIL;
    scenario.cutConnections();
    cluster.advance(ofSeconds(1));
    connection.replaceEndpoints(urls("m1"));
    scenario.dns = Dns.SLOW;
    cluster.advance(ofMinutes(1));

    connection.replaceEndpoints(urls("m0", "m1"));
    cluster.advance(ofMillis(100));

    assertThat(status(connection).reason()).isEqualTo("still connecting");
  }
}
