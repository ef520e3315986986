package dev.rondo.etcd.oneaddress;

import static dev.rondo.etcd.simulation.network.Addressing.CONNECTIONS;
import static dev.rondo.etcd.simulation.network.Addressing.NAME;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.simulation.network.SimulatedFront;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time which members a client finds behind one address, and at what cost. */
class MemberSearchTest {
  private SimulatedCluster cluster = new SimulatedCluster(1);
  private final List<Client> clients = new ArrayList<>();

  private record Client(SimulatedProcess process, Connection connection) {
    EndpointStatus status() {
      return connection.endpoints().get(0);
    }

    List<Long> members() {
      return status().members().stream().map(member -> member.id().value()).toList();
    }

    int dialed() {
      return process.front().dialed();
    }

    int open() {
      return process.links().stream().mapToInt(NetworkLink::connections).sum();
    }
  }

  @AfterEach
  void close() {
    clients.forEach(client -> client.connection().close());
    cluster.close();
  }

  private Client start(Addressing kind) {
    return start(kind, front -> {}, Connection.builder());
  }

  private Client start(
      Addressing kind, Consumer<SimulatedFront> setUp, ConnectionBuilder<Connection> builder) {
    SimulatedProcess process = cluster.newProcess(kind);
    setUp.accept(process.front());
    Client client = new Client(process, process.connect(builder));
    clients.add(client);
    return client;
  }

  private void useCluster(int members, Optional<LoginSetup> logins) {
    cluster =
        new SimulatedCluster(
            new EventLoop(1), new ClusterSetup("3.7.4", members, Integer.MAX_VALUE, logins));
  }

  @ParameterizedTest
  @EnumSource(names = {"NAME", "CONNECTIONS"})
  void oneEndpointConnectsToEachMemberAndOpensNoMoreConnectionsWhileIdle(Addressing kind) {
    List<ConnectionEvent> events = new ArrayList<>();
    Client client = start(kind, front -> {}, Connection.builder().listener(events::add));
    cluster.runUntil("all are found", () -> client.members().size() == 3);
    int dialed = client.dialed();

    cluster.advance(ofHours(1));

    assertThat(client.connection().endpoints()).hasSize(1);
    assertThat(client.status().members())
        .filteredOn(ReachedMember::isLeader)
        .extracting(member -> member.id().value())
        .containsExactly(cluster.leader().id());
    assertThat(client.status().balancesRequests()).isFalse();
    assertThat(client.open()).isEqualTo(3);
    assertThat(client.dialed()).isEqualTo(dialed);
    assertThat(events).filteredOn(ConnectionEvent.Connected.class::isInstance).hasSize(1);
  }

  @Test
  void aRandomLoadBalancerCostsAboutSixConnectionsAndMostClientsFindTheLeaderAtOnce() {
    for (int i = 0; i < 50; i++) {
      start(CONNECTIONS);
    }

    cluster.advance(ofMillis(200));

    long leader = cluster.leader().id();
    assertThat(clients).filteredOn(each -> each.members().contains(leader)).hasSizeGreaterThan(47);
    cluster.advance(ofMinutes(5)); // about 15 tries, which miss a member for one client in 440
    assertThat(clients).filteredOn(each -> each.members().size() < 3).hasSizeLessThan(2);
    cluster.advance(ofMinutes(15));
    assertThat(clients).allSatisfy(each -> assertThat(each.members()).hasSize(3));
    assertThat(clients.stream().mapToInt(Client::dialed).average().orElseThrow())
        .isBetween(4.0, 7.0);
  }

  @Test
  void anEndpointForEachMemberCostsNoFurtherConnection() {
    Client client = start(Addressing.ENDPOINTS);

    cluster.advance(ofHours(1));

    assertThat(client.dialed()).isEqualTo(3);
  }

  @Test
  void aMembersAdvertisedAddressCostsNoFurtherConnection() {
    Client client =
        start(
            Addressing.ENDPOINTS,
            front -> front.offer(List.of(cluster.leader())),
            Connection.builder());

    cluster.advance(ofHours(1));

    assertThat(client.dialed()).isOne();
  }

  @ParameterizedTest(name = "with a login: {0}")
  @ValueSource(booleans = {false, true})
  void aSingleMemberClusterCostsNoFurtherConnection(boolean hasLogin) {
    var strict = new LoginSetup(ofMinutes(5), /* isJwt= */ true, /* isStrict= */ true);
    useCluster(1, Optional.of(strict).filter(any -> hasLogin));
    ConnectionBuilder<Connection> builder = Connection.builder();
    Client client =
        start(
            CONNECTIONS,
            front -> {},
            hasLogin ? builder.user("shop", "password".toCharArray()) : builder);
    cluster.advance(ofMinutes(2));
    KvClient.over(client.connection()).get("key");

    cluster.advance(ofHours(1));

    assertThat(client.dialed()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void maxConnectionsPerEndpointLimitsTheSearch(int limit) {
    Client client = start(NAME, front -> {}, Connection.builder().maxConnectionsPerEndpoint(limit));

    cluster.advance(ofMinutes(10));

    assertThat(client.members()).hasSize(limit);
    assertThat(client.dialed()).isEqualTo(limit);
  }

  @Test
  void connectionAttemptsArePacedIfMembersAreSlowToConnect() {
    cluster.members().forEach(member -> member.delayClients(ofMillis(400)));
    Client client =
        start(CONNECTIONS, front -> front.offer(List.of(cluster.leader())), Connection.builder());

    cluster.advance(ofSeconds(3));

    assertThat(client.dialed()).isBetween(2, 3);
  }

  @Test
  void fiveMembersAreFound() {
    useCluster(5, Optional.empty());
    Client client = start(CONNECTIONS);

    cluster.advance(ofMinutes(5));

    assertThat(client.members()).hasSize(5);
  }

  @Test
  void aClientThatMayNotListTheMembersLooksForThree() {
    useCluster(3, Optional.of(new LoginSetup(ofMinutes(5), true, /* isStrict= */ true)));
    Client client = start(CONNECTIONS);

    cluster.advance(ofHours(1));

    assertThat(client.members()).hasSize(3);
    assertThat(client.dialed()).isLessThan(20);
  }

  @Test
  void stopsSearchingAfterNineAttemptsUnderSessionAffinity() {
    Client client =
        start(CONNECTIONS, front -> front.offer(List.of(cluster.leader())), Connection.builder());

    cluster.advance(ofSeconds(20));
    assertThat(client.dialed()).isEqualTo(1 + 9);

    cluster.advance(ofHours(1));
    assertThat(client.dialed()).isEqualTo(1 + 9);
    assertThat(client.open()).isOne();
  }

  @Test
  void findsTheMemberThatReplacedARemovedOneAndThenStopsSearching() {
    SimulatedMember removed = cluster.followers().get(0);
    SimulatedMember successor = cluster.followers().get(1);
    Client client =
        start(CONNECTIONS, front -> front.offer(List.of(removed)), Connection.builder());
    cluster.advance(ofMinutes(5));

    client.process().front().offer(List.of(successor));
    removed.remove();
    cluster.advance(ofMinutes(5));
    int dialed = client.dialed();
    cluster.advance(ofHours(1));

    assertThat(client.members()).containsExactly(successor.id());
    assertThat(client.dialed()).isEqualTo(dialed);
  }

  @Test
  void failsOverFromItsOnlyMemberOnceTheLoadBalancerRoutesToAnother() {
    SimulatedMember follower = cluster.followers().get(0);
    Client client =
        start(CONNECTIONS, front -> front.offer(List.of(follower)), Connection.builder());
    cluster.advance(ofMinutes(5));
    follower.isolate();
    cluster.advance(ofSeconds(3));
    var read = KvClient.over(client.connection()).async().get("key");
    cluster.advance(ofSeconds(1));

    client.process().front().offer(List.of(cluster.leader()));

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofSeconds(5));
  }

  @Test
  void aMemberThatStaysDownCostsAboutOneTryAMinuteAndIsFoundWhenItIsBack() {
    Client client = start(CONNECTIONS);
    cluster.runUntil("all are found", () -> client.members().size() == 3);
    int dialed = client.dialed();
    SimulatedMember follower = cluster.followers().get(0);

    follower.kill();
    cluster.advance(ofMillis(700));
    assertThat(client.dialed()).as("while the others may be electing").isEqualTo(dialed);
    cluster.advance(ofHours(1));
    assertThat(client.dialed() - dialed).isBetween(55, 75);

    follower.heal();
    cluster.runUntil("it is found", () -> client.members().contains(follower.id()));
  }

  @Test
  void findsANewDnsAddressWithinAMinute() {
    Client client =
        start(NAME, front -> front.offer(List.of(cluster.leader())), Connection.builder());
    cluster.advance(ofMinutes(10));

    client.process().front().offer(cluster.members());

    assertThat(cluster.runUntil("all are found", () -> client.members().size() == 3))
        .isLessThan(ofSeconds(61));
  }

  @Test
  void aHundredDeadAddressesAreTriedAtABoundedRate() {
    Client client = start(NAME, front -> front.addDeadAddresses(100), Connection.builder());
    KvClient.over(client.connection()).get("key");
    int dialed = client.dialed();

    cluster.advance(ofSeconds(59));
    assertThat(client.dialed() - dialed).isLessThanOrEqualTo(30 + 30);

    cluster.advance(ofMinutes(5));
    assertThat(client.members()).hasSize(3);
    int atTheEnd = client.dialed();
    cluster.advance(ofHours(1));
    assertThat(client.dialed()).isEqualTo(atTheEnd);
  }

  @Test
  void keepsWorkingAndStopsSearchingIfTheLoadBalancerAllowsOnlyOneConnection() {
    Client client = start(CONNECTIONS, front -> front.limitConnections(1), Connection.builder());
    cluster.advance(ofHours(1));

    KvClient.over(client.connection()).get("key");

    assertThat(client.dialed()).isEqualTo(1 + 9);
  }

  @Test
  void rateLimitsTheSearchIfTheLoadBalancerKeepsClosingConnections() {
    Client client = start(CONNECTIONS);
    int cuts = 120;

    for (int i = 0; i < cuts; i++) {
      cluster.advance(ofMillis(490));
      client.process().links().forEach(NetworkLink::cut);
    }

    assertThat(client.dialed()).isLessThanOrEqualTo(1 + cuts + 30 + 30);
    KvClient.over(client.connection()).get("key");
  }

  @Test
  void writesGoToTheLeaderAndReadsToAll() {
    Client client = start(NAME);
    cluster.runUntil("all are found", () -> client.members().size() == 3);
    KvClient kv = KvClient.over(client.connection());
    List<Long> writers = new ArrayList<>();
    List<Long> readers = new ArrayList<>();

    for (int i = 0; i < 6; i++) {
      writers.add(kv.put("key", "value").header().memberId().value());
      readers.add(kv.get(KeyRange.prefix("key")).header().memberId().value());
    }

    assertThat(writers).containsOnly(cluster.leader().id());
    assertThat(readers).containsAll(client.members());
  }
}
