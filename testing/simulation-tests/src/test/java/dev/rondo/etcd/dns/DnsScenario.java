package dev.rondo.etcd.dns;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.connect.EmptyAnswerException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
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

/** A simulated cluster whose members have the host names m0 to m2, a foreign cluster, and DNS. */
final class DnsScenario implements AutoCloseable {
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
    /** Slower than the 3 s after which DNS counts as failing. */
    VERY_SLOW(4_000, true),
    SERVFAIL(1, false),
    SILENT(14_000, false);

    final int millis;
    final boolean answers;

    Dns(int millis, boolean answers) {
      this.millis = millis;
      this.answers = answers;
    }
  }

  final SimulatedCluster cluster = new SimulatedCluster(new EventLoop(1), SETUP);
  final List<SimulatedMember> foreign = ConsensusModel.foreign(cluster.loop(), SETUP).members();
  final SimulatedProcess process = cluster.newProcess();
  private final Lane dnsServer = new Lane(cluster.loop(), "DNS", () -> false);
  final Map<String, List<String>> records = new HashMap<>(); // URLs by host name
  final Map<String, Dns> dnsByHost = new HashMap<>();
  final List<ConnectionEvent> events = new ArrayList<>();
  final List<MessageLite> foreignRequests = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final List<NetworkLink> links = new ArrayList<>(process.links());
  boolean rotatesAddresses; // if true, each answer lists only the next of the addresses
  Dns dns = Dns.HEALTHY;
  private int lookupsInFlight;
  int mostLookupsInFlight;
  int lookups;
  private int answers;

  DnsScenario() {
    for (int i = 0; i < 3; i++) {
      records.put("m" + i, List.of(member(i).endpoint()));
    }
    process.setDns(this::lookUp);
    foreign.forEach(member -> member.load().onRequest(foreignRequests::add));
  }

  @Override
  public void close() {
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
          List<SocketAddress> found = addresses(endpoint.host());
          if (now.answers && !found.isEmpty()) {
            result.complete(
                rotatesAddresses ? List.of(found.get(answers++ % found.size())) : found);
            return;
          }
          var failure = new UnknownHostException(endpoint.host());
          if (now.answers) {
            failure.addSuppressed(new EmptyAnswerException(endpoint.host()));
          }
          result.completeExceptionally(failure);
        });
    return result;
  }

  private List<SocketAddress> addresses(String host) {
    return records.getOrDefault(host, List.of()).stream()
        .flatMap(url -> process.front().lookUp(URI.create(url).getHost()).stream())
        .toList();
  }

  SimulatedMember member(int index) {
    return cluster.members().get(index);
  }

  ConnectionBuilder<Connection> builder() {
    return Connection.builder().user("shop", "password".toCharArray()).listener(events::add);
  }

  static List<String> urls(String... hosts) {
    return Stream.of(hosts).map(host -> "http://" + host + ":2379").toList();
  }

  Connection start(ConnectionBuilder<Connection> builder, String... hosts) {
    Connection connection = process.connect(builder, urls(hosts));
    connections.add(connection);
    return connection;
  }

  Connection connect(ConnectionBuilder<Connection> builder, String... hosts) {
    Connection connection = start(builder, hosts);
    KvClient.over(connection).get("key");
    cluster.advance(ofMinutes(1));
    return connection;
  }

  static EndpointStatus status(Connection connection) {
    return connection.endpoints().get(0);
  }

  Duration timeToReconnect(Connection connection) {
    cluster.runUntil("disconnected", () -> status(connection).state() != State.CONNECTED);
    return cluster.runUntil("connected", () -> status(connection).state() == State.CONNECTED);
  }

  void cutConnections() {
    links.forEach(NetworkLink::cut);
  }

  /** Gives a host a new address, at which {@code member} listens. */
  void move(String host, SimulatedMember member) {
    String url = "http://127.0.9." + host.substring(1) + ":2379";
    links.add(process.route(url, member));
    records.put(host, List.of(url));
  }

  void assertForeignClusterIsOnlyAskedForItsId() {
    assertThat(events).noneMatch(ClusterChanged.class::isInstance);
    assertThat(foreignRequests)
        .allMatch(
            request ->
                request instanceof StatusRequest
                    || request.equals(TxnRequest.getDefaultInstance()));
  }

  boolean hasSwitched() {
    return events.stream().anyMatch(ClusterChanged.class::isInstance);
  }
}
