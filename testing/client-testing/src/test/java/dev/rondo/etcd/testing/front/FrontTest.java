package dev.rondo.etcd.testing.front;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrontTest {
  private Certificates certificates;
  private EtcdCluster cluster;
  private List<Long> ids;

  @BeforeAll
  void startCluster() {
    EtcdBackend backend = EtcdBackend.processes().get(0);
    certificates = Certificates.forOneAddress();
    cluster = backend.cluster().members(3).tls(certificates).start();
    ids = cluster.members().stream().map(EtcdMember::id).toList();
  }

  @AfterAll
  void closeCluster() {
    if (cluster != null) {
      cluster.close();
      certificates.close();
    }
  }

  @Test
  void haproxyPassesConnectionsToRandomMembers() throws IOException {
    try (var front = Haproxy.start(cluster)) {
      Set<Long> seen = new HashSet<>();
      for (int i = 0; i < 200 && seen.size() < 3; i++) {
        seen.addAll(members(front, 1, 1));
      }

      assertThat(seen).hasSameElementsAs(ids);
    }
  }

  @Test
  void haproxyCanBalanceRoundRobin() throws IOException {
    try (var front = Haproxy.start(cluster, options -> options.roundRobin().healthChecks())) {
      assertThat(members(front, 4, 1)).hasSameElementsAs(ids);
    }
  }

  @Test
  void haproxyCanKeepAClientAtOneMember() throws IOException {
    try (var front = Haproxy.start(cluster, HaproxyOptions::sourceAffinity)) {
      assertThat(members(front, 6, 1)).hasSize(1);
    }
  }

  @Test
  void haproxyCanCloseIdleConnections() throws IOException {
    try (var front =
            Haproxy.start(
                cluster, options -> options.maxConnections(1).idleTimeout(Duration.ofMillis(100)));
        var socket =
            new Socket(InetAddress.getLoopbackAddress(), URI.create(front.endpoint()).getPort())) {
      socket.setSoTimeout(PATIENCE_MILLIS);

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void theGatewayKeepsEachConnectionAtOneMember() throws IOException {
    try (var front = EtcdGateway.start(cluster)) {
      assertThat(members(front, 1, 4)).hasSize(1);
      assertThat(members(front, 4, 1)).hasSameElementsAs(ids);
    }
  }

  @Test
  void aGatewayThatFailsToStartReportsTheCause() {
    assertThatThrownBy(() -> EtcdGateway.start(cluster, "--no-such-flag"))
        .hasMessageStartingWith("etcd-gateway has ended: ")
        .hasMessageContaining("--no-such-flag");
  }

  @Test
  void nginxSpreadsTheCallsOfOneConnection() throws IOException {
    try (var front = Nginx.start(cluster)) {
      assertThat(members(front, 1, 3)).hasSameElementsAs(ids);
    }
  }

  @Test
  void theDnsNameHasAnAddressForEachMember() throws IOException {
    try (var front = DnsName.start(cluster)) {
      Set<Long> seen = new HashSet<>();
      for (String address : addresses(front)) {
        seen.addAll(members(front, address, 1));
      }

      assertThat(seen).hasSameElementsAs(ids);
    }
  }

  @Test
  void anAddressCanBeRemovedFromDnsAndAddedAgain() throws IOException {
    try (var front = DnsName.start(cluster)) {
      front.remove(cluster.member(1));
      assertThat(addresses(front)).containsExactlyInAnyOrder("127.0.0.1", "127.0.0.3");

      front.add(cluster.member(1));
      assertThat(addresses(front)).containsExactlyInAnyOrder("127.0.0.1", "127.0.0.2", "127.0.0.3");
    }
  }

  private static List<String> addresses(Front front) throws IOException {
    // A header, then the question for the IPv4 addresses of etcd.test.
    byte[] query =
        HexFormat.of().parseHex("000101000001000000000000" + "0465746364047465737400" + "00010001");
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.send(new DatagramPacket(query, query.length, front.dnsServer().orElseThrow()));
      var response = new DatagramPacket(new byte[512], 512);
      socket.receive(response);
      List<String> addresses = new ArrayList<>();
      // The response repeats the query. Each record then has 16 bytes, and ends with its address.
      for (int end = query.length + 16; end <= response.getLength(); end += 16) {
        addresses.add(
            InetAddress.getByAddress(Arrays.copyOfRange(response.getData(), end - 4, end))
                .getHostAddress());
      }
      return addresses;
    }
  }

  /** Returns the members that respond to some calls on each of some connections. */
  private Set<Long> members(Front front, int connections, int calls) throws IOException {
    Set<Long> seen = new HashSet<>();
    for (int i = 0; i < connections; i++) {
      seen.addAll(members(front, "127.0.0.1", calls));
    }
    return seen;
  }

  private List<Long> members(Front front, String address, int calls) throws IOException {
    URI url = URI.create(front.endpoint());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address, url.getPort())
            .overrideAuthority(url.getAuthority())
            .sslContext(
                GrpcSslContexts.forClient().trustManager(certificates.ca().toFile()).build())
            .build();
    try {
      var stub =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      List<Long> seen = new ArrayList<>();
      for (int i = 0; i < calls; i++) {
        seen.add(stub.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId());
      }
      return seen;
    } finally {
      channel.shutdownNow();
    }
  }
}
