package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.simulation.SimulatedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that the client does not add to the work of a cluster that is slow. */
class SlowClusterTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final KvClient kv = KvClient.over(cluster.connect());

  @Test
  void callsThatAreSlowAtAllMembersCauseFewProbes() {
    cluster.advance(ofSeconds(1));
    delayAll(ofMillis(400));
    int before = probes();

    for (int i = 0; i < 50; i++) {
      kv.put("key", "value");
      kv.get("key");
    }

    assertThat(probes() - before).isLessThan(80);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failoverFromAFrozenMemberIsFastAgainOnceTheClusterHasRecovered(boolean hasCalledSince) {
    delayAll(ofMillis(800));
    IntStream.range(0, 3).forEach(i -> kv.get("key"));
    delayAll(Duration.ZERO);
    cluster.advance(ofSeconds(hasCalledSince ? 1 : 4));
    if (hasCalledSince) {
      kv.put("key", "value");
    }

    cluster.followers().get(0).freeze();

    assertThat(cluster.time(() -> IntStream.range(0, 3).forEach(i -> kv.get("key"))))
        .isLessThan(ofMillis(400));
  }

  @Test
  void aClientWithoutReadsSeldomChecksADistantMember() {
    cluster.advance(ofSeconds(1));
    cluster.followers().get(0).delayClients(ofMillis(20));
    Connection idle = cluster.connect();
    cluster.advance(ofSeconds(2));
    int before = probes();

    cluster.advance(ofSeconds(30));

    assertThat(idle.endpoints()).filteredOn(status -> status.slowBy().isPresent()).hasSize(1);
    assertThat(probes() - before).isLessThan(20);
  }

  @Test
  void probingOfSlowMembersStopsOnceTheCallsHaveFinished() {
    cluster.advance(ofSeconds(1));
    delayUnevenly();
    IntStream.range(0, 3).forEach(i -> kv.get("key"));
    cluster.advance(ofSeconds(6)); // the calls cause one poll for alarms
    int before = probes();

    cluster.advance(ofSeconds(10));

    assertThat(probes() - before).isZero();
  }

  @Test
  void theFirstResponseOfASlowClusterDoesNotDisconnectTheOtherMembers() {
    Connection connection = cluster.connect();
    cluster.advance(ofSeconds(1));
    List<Instant> connectedAt = connection.endpoints().stream().map(EndpointStatus::since).toList();
    delayUnevenly();

    IntStream.range(0, 3).forEach(i -> KvClient.over(connection).put("key", "value"));

    assertThat(connection.endpoints()).map(EndpointStatus::since).isEqualTo(connectedAt);
  }

  @Test
  void aClientWithoutReadsMarksAMemberAsSlowOnlyAfterTheOverloadHasEnded() {
    cluster.advance(ofSeconds(1));
    delayUnevenly();
    Connection idle = cluster.connect();
    cluster.advance(ofSeconds(5));
    assertThat(idle.endpoints()).allMatch(status -> status.slowBy().isEmpty());

    delayAll(Duration.ZERO);
    cluster.followers().get(0).delayClients(ofMillis(20));
    cluster.advance(ofSeconds(30));

    assertThat(idle.endpoints()).filteredOn(status -> status.slowBy().isPresent()).hasSize(1);
  }

  /** Makes all members slower than the timeout of a probe, and the leader the slowest. */
  private void delayUnevenly() {
    cluster.followers().get(0).delayClients(ofMillis(600));
    cluster.followers().get(1).delayClients(ofMillis(750));
    cluster.leader().delayClients(ofMillis(900));
  }

  private void delayAll(Duration time) {
    cluster.members().forEach(member -> member.delayClients(time));
  }

  private int probes() {
    return cluster.members().stream().mapToInt(member -> member.load().probes()).sum();
  }

  @Test
  void thePagesOfAScanDoNotShrinkToSingleKeys() {
    kv.putAll(IntStream.range(0, 3_000).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "")));
    ScanPage page =
        cluster.await(kv.async().scan(KeyRange.prefix("k"), scan -> scan.pageSize(500)));
    cluster.members().forEach(member -> member.load().setWork(key -> ofSeconds(1)));

    int pages = 1;
    for (; !page.isLast(); pages++) {
      page = cluster.await(page.next());
    }

    assertThat(pages).isEqualTo(7);
  }
}
