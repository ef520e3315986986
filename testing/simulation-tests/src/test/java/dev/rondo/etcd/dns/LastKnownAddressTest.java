package dev.rondo.etcd.dns;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what the client does while DNS is slow or failing. */
class LastKnownAddressTest {
  private static final ClusterSetup SETUP =
      new ClusterSetup(
          "3.7.4",
          3,
          Integer.MAX_VALUE,
          Optional.of(new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true)));

  /** How long the DNS server takes, and whether the lookup then succeeds. */
  enum Dns {
    HEALTHY(1, true),
    SLOW(2_000, true),
    SERVFAIL(1, false),
    SILENT(14_000, false);

    final int millis;
    final boolean answers;

    Dns(int millis, boolean answers) {
      this.millis = millis;
      this.answers = answers;
    }
  }

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final SimulatedCluster cluster = new SimulatedCluster(new EventLoop(1), SETUP);
  private final List<SimulatedMember> foreign =
      ConsensusModel.foreign(cluster.loop(), SETUP).members();
  private final SimulatedProcess process = cluster.newProcess();
  private final Lane dnsServer = new Lane(cluster.loop(), "DNS", () -> false);
  private final Map<String, List<String>> records = new HashMap<>(); // URLs by host name
  private final Map<String, Dns> dnsByHost = new HashMap<>();
  private final List<ConnectionEvent> events = new ArrayList<>();
  private final List<MessageLite> foreignRequests = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final List<NetworkLink> links = new ArrayList<>(process.links());
  private Dns dns = Dns.HEALTHY;
  private int lookupsInFlight;
  private int mostLookupsInFlight;
  private int lookups;

  @BeforeEach
  void publishRecords() {
    for (int i = 0; i < 3; i++) {
      records.put("m" + i, List.of(member(i).endpoint()));
    }
    process.setDns(this::lookUp);
    foreign.forEach(member -> member.load().onRequest(foreignRequests::add));
  }

  @AfterEach
  void close() {
    connections.forEach(Connection::close);
    cluster.close();
  }

  private CompletableFuture<List<SocketAddress>> lookUp(Endpoint endpoint) {
    var result = new CompletableFuture<List<SocketAddress>>();
    Dns now = dnsByHost.getOrDefault(endpoint.host(), dns);
    lookups++;
    mostLookupsInFlight = Math.max(mostLookupsInFlight, ++lookupsInFlight);
    dnsServer.after(
        ofMillis(now.millis),
        () -> {
          lookupsInFlight--;
          if (now.answers) {
            result.complete(
                records.getOrDefault(endpoint.host(), List.of()).stream()
                    .flatMap(url -> process.front().lookUp(URI.create(url).getHost()).stream())
                    .toList());
          } else {
            result.completeExceptionally(new UnknownHostException(endpoint.host()));
          }
        });
    return result;
  }

  private SimulatedMember member(int index) {
    return cluster.members().get(index);
  }

  private ConnectionBuilder<Connection> builder() {
    return Connection.builder().user("shop", "password".toCharArray()).listener(events::add);
  }

  private static List<String> urls(String... hosts) {
    return Stream.of(hosts).map(host -> "http://" + host + ":2379").toList();
  }

  private Connection start(ConnectionBuilder<Connection> builder, String... hosts) {
    Connection connection = process.connect(builder, urls(hosts));
    connections.add(connection);
    return connection;
  }

  private Connection connect(ConnectionBuilder<Connection> builder, String... hosts) {
    Connection connection = start(builder, hosts);
    KvClient.over(connection).get("key");
    cluster.advance(ofMinutes(1));
    return connection;
  }

  private static EndpointStatus status(Connection connection) {
    return connection.endpoints().get(0);
  }

  private Duration timeToReconnect(Connection connection) {
    cluster.runUntil("disconnected", () -> status(connection).state() != State.CONNECTED);
    return cluster.runUntil("connected", () -> status(connection).state() == State.CONNECTED);
  }

  private void cutConnections() {
    links.forEach(NetworkLink::cut);
  }

  /** Gives a host a new address, at which {@code member} listens. */
  private void move(String host, SimulatedMember member) {
    String url = "http://127.0.9." + host.substring(1) + ":2379";
    links.add(process.route(url, member));
    records.put(host, List.of(url));
  }

  private void assertForeignClusterIsOnlyAskedForItsId() {
    assertThat(events).noneMatch(ClusterChanged.class::isInstance);
    assertThat(foreignRequests)
        .allMatch(
            request ->
                request instanceof StatusRequest
                    || request.equals(TxnRequest.getDefaultInstance()));
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "SERVFAIL", "SILENT"})
  void reconnectsAtTheLastKnownAddress(Dns fault) {
    Connection connection = connect(builder(), "m0");
    dns = fault;

    cutConnections();

    assertThat(timeToReconnect(connection)).isLessThan(ofMillis(600));
    KvClient.over(connection).put("key", "value");
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void callsWorkAgainSoonAfterTheNetworkWasLostDuringADnsOutage(Dns fault) {
    KvClient kv = KvClient.over(connect(builder(), "m0", "m1", "m2"));
    dns = fault;
    process.links().forEach(NetworkLink::block);
    CompletableFuture<?> read = kv.async().get("key");
    cluster.advance(ofMillis(4_500));

    cutConnections();
    process.links().forEach(NetworkLink::heal);

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofSeconds(1));
  }

  @Test
  void findsAllMembersBehindOneNameAgainWithoutDns() {
    records.put("all", cluster.members().stream().map(SimulatedMember::endpoint).toList());
    Connection connection = connect(builder(), "all");
    dns = Dns.SILENT;

    cutConnections();
    cluster.advance(ofSeconds(3));

    assertThat(status(connection).members()).hasSize(3);
  }

  @ParameterizedTest(name = "the old address hangs: {0}")
  @ValueSource(booleans = {false, true})
  void aLateAnswerIsTriedAtOnce(boolean hangs) {
    Connection connection = connect(builder(), "m0");
    dns = Dns.SLOW;
    move("m0", member(1));

    if (hangs) {
      cutConnections();
      member(0).freeze();
    } else {
      member(0).kill();
    }

    assertThat(timeToReconnect(connection)).isBetween(ofMillis(2_000), ofMillis(2_100));
  }

  @Test
  void aLateAnswerKeepsAWorkingConnectionAndReplacesTheAddressForTheNextAttempt() {
    Connection connection = connect(builder(), "m0");
    dns = Dns.SLOW;
    move("m0", member(1));
    cutConnections();
    cluster.advance(ofMillis(2_500));
    assertThat(status(connection).member().orElseThrow().value()).isEqualTo(member(0).id());
    assertThat(status(connection).reason()).doesNotContain("DNS");
    dns = Dns.SILENT;
    cluster.advance(ofSeconds(5));

    cutConnections();

    assertThat(timeToReconnect(connection)).isLessThan(ofMillis(600));
    assertThat(status(connection).member().orElseThrow().value()).isEqualTo(member(1).id());
    assertThat(log.text()).doesNotContain("DNS is failing");
  }

  @Test
  void anEndpointThatReturnsToTheListKeepsItsAddresses() {
    Connection connection = connect(builder(), "m0", "m1");
    connection.replaceEndpoints(urls("m1"));
    cluster.advance(ofMinutes(1));
    dns = Dns.SILENT;

    connection.replaceEndpoints(urls("m0", "m1"));
    cluster.advance(ofSeconds(1));

    assertThat(connection.endpoints()).hasSize(2).allMatch(each -> each.state() == State.CONNECTED);
  }

  @Test
  void lookupsDoNotPileUpInALongOutage() {
    connect(builder().connectTimeout(ofMinutes(1)), "m0");
    dns = Dns.SILENT;
    mostLookupsInFlight = 0;

    cutConnections();
    member(0).freeze();
    cluster.advance(ofMinutes(5));
    member(0).kill();
    cluster.advance(ofMinutes(5));

    assertThat(mostLookupsInFlight).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVFAIL", "SILENT"})
  void statusErrorsAndOneWarningReportTheOutageUntilDnsAnswersAgain(Dns fault) {
    Connection connection = connect(builder(), "m0", "m1", "m2");
    dns = fault;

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

    dns = Dns.HEALTHY;
    cluster.advance(ofSeconds(20));
    assertThat(connection.endpoints()).noneMatch(each -> each.reason().contains("DNS"));
    assertThat(log.text()).containsOnlyOnce("Check the DNS servers");
    int atTheEnd = lookups;
    cluster.advance(ofHours(1));
    assertThat(lookups).isEqualTo(atTheEnd);
  }

  @Test
  void aClientThatStartsWhileDnsIsSilentSaysSo() {
    dns = Dns.SILENT;

    assertThatThrownBy(() -> KvClient.over(start(builder(), "m0")).get("key"))
        .hasMessageContaining("still connecting; DNS is failing for m0 (no answer within 3 s)");
  }

  @ParameterizedTest(name = "endpoints: {0}")
  @ValueSource(ints = {1, 3})
  void rejectsAnotherClusterAtTheLastKnownAddressesEvenIfANewClusterIsAllowed(int count) {
    String[] hosts = Stream.of("m0", "m1", "m2").limit(count).toArray(String[]::new);
    Connection connection = connect(builder().allowNewCluster(true), hosts);
    dns = Dns.SILENT;

    for (int i = 0; i < count; i++) {
      process.route(member(i).endpoint(), foreign.get(i));
      move("m" + i, member(i));
    }
    cluster.advance(ofMillis(100));

    assertThatThrownBy(() -> KvClient.over(connection).put("key", "value"))
        .hasMessageContainingAll("may have been reassigned", "DNS is failing");
    assertThat(events)
        .anyMatch(
            event ->
                event instanceof Disconnected lost
                    && lost.failure().code() == Code.CLUSTER_ID_MISMATCH);
    dns = Dns.HEALTHY;
    KvClient.over(connection).put("key", "value");
    assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void anotherClusterAtALastKnownAddressDoesNotCountTowardsASwitch() {
    connect(builder(), "m0", "m1");
    dnsByHost.put("m0", Dns.SILENT);

    process.route(member(0).endpoint(), foreign.get(0));
    process.route(member(1).endpoint(), foreign.get(1));
    cluster.advance(ofMinutes(1));

    assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void doesNotSwitchWhileASlowLookupMayStillLeadToTheOldCluster() {
    Connection connection = connect(builder().allowNewCluster(true), "m0", "m1", "m2");
    dnsByHost.put("m0", Dns.SLOW);
    move("m0", member(1));

    member(0).kill();
    process.route(member(1).endpoint(), foreign.get(1));
    process.route(member(2).endpoint(), foreign.get(2));
    cluster.advance(ofMinutes(1));

    assertThat(status(connection).state()).isEqualTo(State.CONNECTED);
    assertForeignClusterIsOnlyAskedForItsId();
  }

  @Test
  void doesNotUseALastKnownAddressBeforeTheClusterIdIsKnown() {
    member(0).kill();
    Connection connection = start(builder(), "m0");
    cluster.advance(ofSeconds(5));
    dns = Dns.SERVFAIL;
    cluster.advance(ofSeconds(1));

    process.route(member(0).endpoint(), foreign.get(0));
    cluster.advance(ofMinutes(1));

    assertThat(foreignRequests).isEmpty();
    assertThat(status(connection).reason()).contains("cannot resolve host m0", "DNS is failing");
  }

  @Test
  void doesNotUseTheLastKnownAddressOfAnHttpProxy() {
    Connection connection = connect(builder().httpProxy("http://shop:secret@m0:3128"), "etcd");
    dns = Dns.SERVFAIL;
    int dialed = process.front().dialed();

    cutConnections();
    cluster.advance(ofMinutes(1));

    assertThat(process.front().dialed()).isEqualTo(dialed);
    assertThat(status(connection).reason()).contains("DNS is failing for m0");
  }

  @Test
  void followsARestoreWithANewClusterIdAlthoughDnsIsAlwaysSlow() {
    connect(builder(), "m0", "m1", "m2");
    dns = Dns.SLOW;

    for (int i = 0; i < 3; i++) {
      process.route(member(i).endpoint(), foreign.get(i));
      cluster.advance(ofMillis(700));
    }

    assertThat(
            cluster.runUntil(
                "the client switches",
                () -> events.stream().anyMatch(ClusterChanged.class::isInstance)))
        .isLessThan(ofSeconds(5));
  }
}
