package dev.rondo.etcd.balancing;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.IntSummaryStatistics;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the phases of the fleet benchmark on simulated time, where members are never too busy. */
@FullRun.Heavy
@Timeout(300)
class ThousandClientsTest {
  private static final int CLIENTS = 1_000;

  @AutoClose private SimulatedFleet fleet;
  private SimulatedCluster cluster;

  @BeforeEach
  void start() {
    fleet = new SimulatedFleet(CLIENTS);
    cluster = fleet.cluster();
  }

  @Test
  void allClientsStartWithinASecondAndSpreadTheirWatches() {
    fleet.workFor(ofSeconds(1));

    assertThat(fleet.registrations()).hasSize(CLIENTS);
    assertThat(fleet.currentCaches()).isEqualTo(CLIENTS);
    IntSummaryStatistics watches =
        cluster.members().stream()
            .mapToInt(member -> member.watchedKeys().size())
            .summaryStatistics();
    assertThat((double) watches.getMax() / watches.getSum()).isLessThanOrEqualTo(0.4);
  }

  @Test
  void eachIdleClientMakesAboutOneCallASecond() {
    fleet.workFor(ofSeconds(2));
    double earlier = fleet.statusRequests();

    double requests = fleet.workFor(ofSeconds(10));

    double alarmChecks = fleet.statusRequests() - earlier;
    assertThat(alarmChecks).as("an alarm check every 5 s").isLessThan(2.1);
    assertThat(requests - alarmChecks)
        .as("ten heartbeats, a change of slot, and two reads")
        .isLessThan(13);
  }

  @Test
  void allClientsKeepTheirLeasesWhenTheLeaderDies() {
    assertRecoveryFrom(() -> cluster.leader().kill());
  }

  @Test
  void allClientsKeepTheirLeasesWhenTheClusterRestarts() {
    assertRecoveryFrom(
        () -> {
          cluster.members().forEach(SimulatedMember::kill);
          fleet.workFor(ofSeconds(2));
          cluster.members().forEach(SimulatedMember::heal);
        });
  }

  private void assertRecoveryFrom(Runnable fault) {
    fleet.workFor(ofSeconds(2));
    List<KeyValue> registered = fleet.registrations();

    fault.run();
    double requestsPerClient = fleet.workFor(ofSeconds(4));

    assertThat(requestsPerClient).isLessThan(60);
    assertThat(fleet.currentCaches()).isEqualTo(CLIENTS);
    assertThat(fleet.unansweredReads()).isZero();
    fleet.workFor(ofSeconds(11)); // until leases without renewals have expired
    assertThat(fleet.registrations()).hasSize(CLIENTS).isEqualTo(registered);
  }
}
