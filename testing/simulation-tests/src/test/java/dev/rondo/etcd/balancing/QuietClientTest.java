package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that a client with only a watch and a lease sends no needless probes. */
class QuietClientTest {
  private static final LoginSetup LOGINS =
      new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true);

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(LOGINS));

  private final SimulatedProcess process = cluster.newProcess();
  private final SimulatedMember follower = cluster.followers().get(0);
  private final List<MessageLite> requests = new ArrayList<>();

  @BeforeEach
  void recordRequests() {
    cluster.members().forEach(member -> member.load().onRequest(requests::add));
  }

  @Test
  void theStartTakesOneIdentificationAndOneStatusForEachMember() {
    start();
    cluster.advance(ofSeconds(10));

    assertThat(count(TxnRequest.class)).isEqualTo(3);
    assertThat(count(StatusRequest.class)).as("with and without a token").isLessThanOrEqualTo(6);
  }

  @Test
  void theLeadersDeathTakesFewRequestsAndConnects() {
    start();
    cluster.advance(ofSeconds(10));
    SimulatedMember leader = cluster.leader();
    requests.clear();

    leader.kill();
    cluster.advance(ofSeconds(10));

    assertThat(requests).hasSizeLessThanOrEqualTo(20);
    assertThat(process.link(leader).refusals()).isBetween(4, 8);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 1_100, 2_100, 3_100})
  void theFirstWriteFindsALeaderThatOnlyThisClientCannotReach(int afterMillis) {
    Connection connection = start();
    KvClient kv = KvClient.over(connection);
    cluster.advance(ofSeconds(10));

    process.link(cluster.leader()).cut();
    cluster.runUntil(
        "the client has noticed",
        () -> connection.endpoints().stream().anyMatch(each -> each.state() != State.CONNECTED));
    process.link(cluster.leader()).block();
    cluster.advance(ofMillis(afterMillis));

    assertThat(cluster.time(() -> kv.put("key", "value"))).isLessThan(ofMillis(100));
  }

  @ParameterizedTest
  @ValueSource(ints = {4_000, 5_000, 6_000, 7_000, 20_000})
  void aShortLeaseSurvivesIfOnlyAMemberThatHasJustRestartedIsReachable(int downMillis) {
    Connection connection = process.connect(Connection.builder().user("shop", "shop"));
    KeptLease lease = LeaseClient.over(connection).keep(ofSeconds(3));
    cluster.advance(ofSeconds(5));
    follower.kill();
    cluster.advance(ofMillis(downMillis));
    follower.heal();
    cluster.advance(ofMillis(600));

    cluster.members().stream()
        .filter(member -> !member.equals(follower))
        .forEach(member -> process.link(member).block());
    cluster.advance(ofSeconds(10));

    assertThat(cluster.consensus().hasLease(lease.id().value())).isTrue();
  }

  @Test
  void aLostQuorumIsReportedSoonWithoutCalls() {
    Connection connection = process.connect(Connection.builder().user("shop", "shop"));
    KvClient.over(connection).get("key");
    cluster.advance(ofSeconds(5));

    follower.isolate();
    cluster.leader().kill();
    cluster.advance(ofMillis(2_100));

    assertThat(connection.outageReason()).get().asString().contains("no leader");
  }

  @Test
  void anIdleClientDoesNotPollForAlarmsWhileTheClusterHasNoLeader() {
    Connection connection = process.connect(Connection.builder().user("shop", "shop"));
    KvClient.over(connection).get("key");
    cluster.advance(ofSeconds(5));
    cluster.members().forEach(SimulatedMember::isolate);
    cluster.advance(ofSeconds(100));
    requests.clear();

    cluster.advance(ofSeconds(50));

    assertThat(count(StatusRequest.class))
        .as("the search for a leader asks each of three members once a second")
        .isLessThan(3 * 50 + 5);
  }

  @Test
  void aMemberThatHasBecomeFarIsFoundAfterAReconnect() {
    Connection connection = start();
    cluster.advance(ofSeconds(5));
    follower.delayClients(ofMillis(80));

    process.link(cluster.followers().get(1)).cut();
    cluster.advance(ofSeconds(2));

    assertThat(slowMembers(connection)).isOne();
  }

  @Test
  void aFarMemberIsFoundWithoutReads() {
    follower.delayClients(ofMillis(30));
    Connection connection = start();

    cluster.advance(ofSeconds(4));

    assertThat(slowMembers(connection)).isOne();
  }

  @Test
  void aSlightlyFartherMemberIsFoundOnceTheApplicationReadsOften() {
    follower.delayClients(ofMillis(5));
    Connection connection = start();
    cluster.advance(ofSeconds(10));
    assertThat(slowMembers(connection)).isZero();

    for (int i = 0; i < 20; i++) {
      KvClient.over(connection).get("key");
    }
    cluster.advance(ofSeconds(2));

    assertThat(slowMembers(connection)).isOne();
  }

  @Test
  void aSlightlyFartherMemberIsFoundWithinThreeMinutesWithoutReads() {
    follower.delayClients(ofMillis(5));
    Connection connection = start();

    cluster.advance(ofMinutes(3));

    assertThat(slowMembers(connection)).isOne();
  }

  private Connection start() {
    Connection connection = process.connect(Connection.builder().user("shop", "shop"));
    KvClient kv = KvClient.over(connection);
    kv.get("key");
    kv.watch(KeyRange.key("key"), batch -> {});
    LeaseClient.over(connection).keep(ofSeconds(10));
    return connection;
  }

  private long count(Class<? extends MessageLite> type) {
    return requests.stream().filter(type::isInstance).count();
  }

  private static long slowMembers(Connection connection) {
    return connection.endpoints().stream().filter(status -> status.slowBy().isPresent()).count();
  }
}
