package dev.rondo.etcd.dns;

import static dev.rondo.etcd.dns.DnsScenario.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.dns.DnsScenario.Dns;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that the client follows an answer from DNS, however late it comes. */
class LateAnswerTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose private final DnsScenario scenario = new DnsScenario();
  private final SimulatedCluster cluster = scenario.cluster;
  private final SimulatedProcess process = scenario.process;

  @ParameterizedTest(name = "the old address hangs: {0}")
  @ValueSource(booleans = {false, true})
  void aLateAnswerIsTriedAtOnce(boolean hangs) {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.SLOW;
    scenario.move("m0", scenario.member(1));

    if (hangs) {
      scenario.cutConnections();
      scenario.member(0).freeze();
    } else {
      scenario.member(0).kill();
    }

    assertThat(scenario.timeToReconnect(connection)).isBetween(ofMillis(2_000), ofMillis(2_100));
  }

  @Test
  void anAnswerThatListsTheAddressKeepsTheConnection() {
    Connection connection = scenario.connect(scenario.builder().maxConnectionsPerEndpoint(1), "m0");
    scenario.dns = Dns.SLOW;
    int dialed = process.front().dialed();

    scenario.cutConnections();
    cluster.advance(ofMinutes(1));

    assertThat(process.front().dialed()).isEqualTo(dialed + 1);
    assertThat(status(connection).reason()).isEqualTo("no problem detected");
  }

  @Test
  void anAnswerWithAnotherAddressReplacesTheConnectionAndLetsItsCallsComplete() {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.SLOW;
    scenario.move("m0", scenario.member(1));
    scenario.cutConnections();
    cluster.advance(ofMillis(1_950));
    assertThat(status(connection).member().orElseThrow().value())
        .isEqualTo(scenario.member(0).id());
    scenario.member(0).delayClients(ofMillis(100));
    CompletableFuture<?> write = KvClient.over(connection).async().put("key", "value");

    cluster.advance(ofMillis(150));

    assertThat(status(connection).member().orElseThrow().value())
        .isEqualTo(scenario.member(1).id());
    cluster.await(write);
  }

  @ParameterizedTest(name = "endpoints: {0}, DNS: {1}")
  @CsvSource({"1, SLOW", "3, SLOW", "1, VERY_SLOW", "3, VERY_SLOW", "1, SERVFAIL", "3, SILENT"})
  void followsDnsToAnotherClusterAlthoughTheOldClusterKeepsRunning(int count, Dns fault) {
    String[] hosts = Stream.of("m0", "m1", "m2").limit(count).toArray(String[]::new);
    scenario.connect(scenario.builder().allowNewCluster(count == 1), hosts);
    scenario.dns = fault;
    for (int i = 0; i < count; i++) {
      scenario.move("m" + i, scenario.foreign.get(i));
    }

    scenario.cutConnections();
    cluster.advance(ofSeconds(1));
    scenario.dns = fault.answers ? fault : Dns.HEALTHY;
    cluster.advance(ofSeconds(20));

    assertThat(scenario.hasSwitched()).isTrue();
  }

  @Test
  void provisionalConnectionsDoNotBlockASwitchIfTheAnswersComeAtDifferentTimes() {
    scenario.connect(scenario.builder(), "m0", "m1", "m2");
    scenario.dnsByHost.putAll(Map.of("m1", Dns.SLOW, "m2", Dns.VERY_SLOW));
    for (int i = 0; i < 3; i++) {
      scenario.move("m" + i, scenario.foreign.get(i));
    }

    scenario.cutConnections();
    cluster.advance(ofSeconds(10));

    assertThat(scenario.hasSwitched()).isTrue();
  }

  @Test
  void anEmptyAnswerEndsTheConnectionAndClearsTheAddress() {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.SLOW;
    scenario.records.remove("m0");

    scenario.cutConnections();
    cluster.advance(ofMillis(2_100));
    assertThat(status(connection).reason())
        .contains("cannot resolve host m0")
        .doesNotContain("DNS");
    int dialed = process.front().dialed();
    scenario.dns = Dns.SERVFAIL;
    cluster.advance(ofMinutes(1));

    assertThat(process.front().dialed()).isEqualTo(dialed);
  }

  @Test
  void slowAnswersWithRotatingAddressesDoNotKeepReplacingConnections() {
    scenario.records.put("all", cluster.members().stream().map(SimulatedMember::endpoint).toList());
    scenario.rotatesAddresses = true;
    Connection connection = scenario.connect(scenario.builder(), "all");
    scenario.dns = Dns.SLOW;
    scenario.events.clear();

    scenario.cutConnections();
    cluster.advance(ofMinutes(2));
    int dialed = process.front().dialed();
    cluster.advance(ofMinutes(10));

    assertThat(status(connection).members()).hasSize(3);
    assertThat(process.front().dialed()).isEqualTo(dialed);
    assertThat(scenario.events)
        .filteredOn(Disconnected.class::isInstance)
        .hasSizeLessThanOrEqualTo(2);
  }

  @ParameterizedTest(name = "another cluster has the old address: {0}")
  @ValueSource(booleans = {false, true})
  void aCallThatDoesNotWaitForReadySurvivesAMoveWhileDnsIsSlow(boolean isReassigned) {
    Connection connection =
        scenario.connect(scenario.builder().calls(calls -> calls.waitForReady(false)), "m0");
    scenario.dns = Dns.SLOW;
    scenario.move("m0", scenario.member(1));
    if (isReassigned) {
      process.route(scenario.member(0).endpoint(), scenario.foreign.get(0));
    } else {
      scenario.member(0).kill();
    }
    cluster.advance(ofMillis(100));

    KvClient.over(connection).get("key");

    assertThat(log.text()).doesNotContain("no endpoint can be reached", "is not used");
  }

  @Test
  void aFailureAtTheLastKnownAddressIsReportedOnceDnsCountsAsFailing() {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.SILENT;

    scenario.member(0).kill();

    assertThat(cluster.runUntil("reported", () -> status(connection).state() == State.DISCONNECTED))
        .isBetween(ofSeconds(3), ofMillis(3_600));
  }

  @Test
  void waitsForTheAnswerAlthoughAnEarlierLookupHasFailed() {
    Connection connection = scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.SERVFAIL;
    scenario.cutConnections();
    cluster.advance(ofSeconds(3));
    scenario.dns = Dns.HEALTHY;
    scenario.move("m0", scenario.member(1));
    int dialed = process.front().dialed();

    scenario.cutConnections();
    scenario.timeToReconnect(connection);

    assertThat(status(connection).member().orElseThrow().value())
        .isEqualTo(scenario.member(1).id());
    assertThat(process.front().dialed()).isEqualTo(dialed + 1);
  }

  @Test
  void doesNotWarnAboutLookupsThatSucceedInTheEnd() {
    scenario.connect(scenario.builder(), "m0");
    scenario.dns = Dns.VERY_SLOW;

    scenario.cutConnections();
    cluster.advance(ofMinutes(1));

    assertThat(log.text()).doesNotContain("DNS is failing", "DNS answers again");
  }
}
