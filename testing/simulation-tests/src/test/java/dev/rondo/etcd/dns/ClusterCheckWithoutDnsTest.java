package dev.rondo.etcd.dns;

import static dev.rondo.etcd.dns.DnsScenario.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.dns.DnsScenario.Dns;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time which cluster the client uses while DNS is slow or failing. */
class ClusterCheckWithoutDnsTest {
  @AutoClose private final DnsScenario scenario = new DnsScenario();
  private final SimulatedCluster cluster = scenario.cluster;
  private final SimulatedProcess process = scenario.process;

  @ParameterizedTest(name = "endpoints: {0}")
  @ValueSource(ints = {1, 3})
  void rejectsAnotherClusterAtTheLastKnownAddressesEvenIfANewClusterIsAllowed(int count) {
    String[] hosts = Stream.of("m0", "m1", "m2").limit(count).toArray(String[]::new);
    Connection connection = scenario.connect(scenario.builder().allowNewCluster(true), hosts);
    scenario.dns = Dns.SILENT;

    for (int i = 0; i < count; i++) {
      process.route(scenario.member(i).endpoint(), scenario.foreign.get(i));
      scenario.move("m" + i, scenario.member(i));
    }
    cluster.advance(ofMillis(100));

    assertThatThrownBy(() -> KvClient.over(connection).put("key", "value"))
        .hasMessageContainingAll("may have been reassigned", "DNS is failing");
    assertThat(scenario.events)
        .anyMatch(
            event ->
                event instanceof Disconnected lost
                    && lost.failure().code() == Code.CLUSTER_ID_MISMATCH);
    scenario.dns = Dns.HEALTHY;
    KvClient.over(connection).put("key", "value");
    scenario.assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void anotherClusterAtALastKnownAddressDoesNotCountTowardsASwitch() {
    scenario.connect(scenario.builder(), "m0", "m1");
    scenario.dnsByHost.put("m0", Dns.SILENT);

    process.route(scenario.member(0).endpoint(), scenario.foreign.get(0));
    process.route(scenario.member(1).endpoint(), scenario.foreign.get(1));
    cluster.advance(ofMinutes(1));

    scenario.assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void doesNotSwitchWhileASlowLookupMayStillLeadToTheOldCluster() {
    Connection connection =
        scenario.connect(scenario.builder().allowNewCluster(true), "m0", "m1", "m2");
    scenario.dnsByHost.put("m0", Dns.SLOW);
    scenario.move("m0", scenario.member(1));

    scenario.member(0).kill();
    process.route(scenario.member(1).endpoint(), scenario.foreign.get(1));
    process.route(scenario.member(2).endpoint(), scenario.foreign.get(2));
    cluster.advance(ofMinutes(1));

    assertThat(status(connection).state()).isEqualTo(State.CONNECTED);
    scenario.assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void doesNotUseALastKnownAddressBeforeTheClusterIdIsKnown() {
    scenario.member(0).kill();
    Connection connection = scenario.start(scenario.builder(), "m0");
    cluster.advance(ofSeconds(5));
    scenario.dns = Dns.SERVFAIL;
    cluster.advance(ofSeconds(1));

    process.route(scenario.member(0).endpoint(), scenario.foreign.get(0));
    cluster.advance(ofMinutes(1));

    assertThat(scenario.foreignRequests).isEmpty();
    assertThat(status(connection).reason()).contains("cannot resolve host m0", "DNS is failing");
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "VERY_SLOW"})
  void followsARestoreWithANewClusterIdAlthoughDnsIsAlwaysSlow(Dns fault) {
    scenario.connect(scenario.builder(), "m0", "m1", "m2");
    scenario.dns = fault;

    for (int i = 0; i < 3; i++) {
      process.route(scenario.member(i).endpoint(), scenario.foreign.get(i));
      cluster.advance(ofMillis(700));
    }

    assertThat(cluster.runUntil("the client switches", scenario::hasSwitched))
        .isLessThan(ofMillis(2L * fault.millis + 1_000));
  }

  @ParameterizedTest(name = "the network is down for {0} ms")
  @ValueSource(ints = {1_000, 3_300, 6_500, 13_500, 13_900})
  void aLookupFromANetworkOutageDoesNotCompleteTheFinalCheck(int millis) {
    Connection connection =
        scenario.connect(scenario.builder().allowNewCluster(true), "m0", "m1", "m2");
    scenario.dnsByHost.put("m0", Dns.SILENT);
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofMillis(millis));

    scenario.dnsByHost.clear();
    scenario.member(1).heal();
    scenario.member(2).heal();
    scenario.move("m0", scenario.member(1));
    process.route(scenario.member(1).endpoint(), scenario.foreign.get(1));
    process.route(scenario.member(2).endpoint(), scenario.foreign.get(2));
    cluster.advance(ofMinutes(1));

    scenario.assertForeignClusterIsOnlyAskedForItsId();
    assertThat(status(connection).state()).isEqualTo(State.CONNECTED);
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void aNewLookupThatFailsCompletesTheFinalCheck(Dns fault) {
    scenario.connect(scenario.builder().allowNewCluster(true), "m0", "m1", "m2");
    scenario.dnsByHost.put("m0", fault);

    scenario.member(0).kill();
    process.route(scenario.member(1).endpoint(), scenario.foreign.get(1));
    process.route(scenario.member(2).endpoint(), scenario.foreign.get(2));
    cluster.advance(ofSeconds(30));

    assertThat(scenario.hasSwitched()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void aLateAnswerToAnOlderLookupPreventsTheSwitchAlthoughNewLookupsFail(Dns fault) {
    Connection connection =
        scenario.connect(scenario.builder().allowNewCluster(true), "m0", "m1", "m2");
    scenario.dnsByHost.put("m0", Dns.VERY_SLOW);
    scenario.move("m0", scenario.member(1));
    scenario.member(0).kill();
    cluster.advance(ofSeconds(1));

    scenario.dnsByHost.put("m0", fault);
    process.route(scenario.member(1).endpoint(), scenario.foreign.get(1));
    process.route(scenario.member(2).endpoint(), scenario.foreign.get(2));
    cluster.advance(ofMinutes(1));

    assertThat(status(connection).state()).isEqualTo(State.CONNECTED);
    scenario.assertForeignClusterIsOnlyAskedForItsId();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void keepsTryingALastKnownAddressAtWhichAnotherClusterHasAnswered(Dns fault) {
    Connection connection = scenario.connect(scenario.builder().allowNewCluster(true), "m0");
    scenario.dns = fault;
    process.route(scenario.member(0).endpoint(), scenario.foreign.get(0));
    cluster.advance(ofMinutes(1));
    assertThat(status(connection).reason()).contains("may have been reassigned");

    process.route(scenario.member(0).endpoint(), scenario.member(0));

    KvClient.over(connection).put("key", "value");
    scenario.assertForeignClusterIsOnlyAskedForItsId();
  }
}
