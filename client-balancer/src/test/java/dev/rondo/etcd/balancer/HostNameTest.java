package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how host names are resolved. In the tests of this module, the JDK only knows the names in
 * {@code src/test/resources/hosts}.
 */
@Timeout(60)
@Slow
class HostNameTest {
  private static final String HOST = "m0.etcd.test";
  private static final Duration FOLLOWED = Duration.ofSeconds(1);

  private static ScriptedServer answering() {
    ScriptedServer server = ScriptedServer.start();
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  private static Connection connect(DnsServer dns, String host, int port) {
    return Connection.builder()
        .endpoints("http://" + host + ":" + port)
        .dnsServers(dns.address())
        .build();
  }

  private static void get(Connection connection) {
    Blocking.await(
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  @Test
  @Measured
  void connectsToTheNewAddressOfAHostOnceTheOldAddressIsDown() {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host(HOST, "127.0.0.1"));
        ScriptedServer there = answering();
        ScriptedServer elsewhere = answering();
        TcpProxy old = TcpProxy.to("127.0.0.1", there.port());
        TcpProxy moved = old.onOtherAddress("127.0.0.2", "127.0.0.1", elsewhere.port());
        Connection connection = connect(dns, HOST, old.port())) {
      get(connection);

      dns.records(new DnsRecords().host(HOST, "127.0.0.2"));
      new Figure("a host that moved is followed", FOLLOWED)
          .check(
              () -> {
                old.refuse();
                get(connection);
              });

      assertThat(moved.accepted()).isEqualTo(1);
      assertThat(elsewhere.received(KVGrpc.getRangeMethod())).hasSize(1);
    }
  }

  @Test
  void followsAHostThatMovesWhileAnAttemptWithALongConnectTimeoutHangs() {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host(HOST, "127.0.0.1"));
        ScriptedServer server = answering();
        TcpProxy old = TcpProxy.to("127.0.0.1", server.port());
        TcpProxy moved = old.onOtherAddress("127.0.0.2", "127.0.0.1", server.port())) {
      old.blackhole();
      try (Connection connection =
          Connection.builder()
              .endpoints("http://" + HOST + ":" + old.port())
              .dnsServers(dns.address())
              .connectTimeout(Duration.ofHours(1))
              .build()) {
        await().until(() -> old.accepted() > 0);

        dns.records(new DnsRecords().host(HOST, "127.0.0.2"));
        connection.awaitReady(PATIENCE);

        assertThat(moved.accepted()).isPositive();
      }
    }
  }

  @Test
  void aHostWithSeveralAddressesIsOneEndpointAndAllAddressesAreTried() {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host(HOST, "127.0.0.3", "127.0.0.2"));
        ScriptedServer server = answering();
        TcpProxy unused = TcpProxy.to("127.0.0.1", server.port());
        TcpProxy second = unused.onOtherAddress("127.0.0.2", "127.0.0.1", server.port());
        Connection connection = connect(dns, HOST, unused.port())) {
      get(connection);

      assertThat(connection.endpoints())
          .extracting(status -> status.endpoint().host())
          .containsExactly(HOST);
      assertThat(second.accepted()).isEqualTo(1);
    }
  }

  @Test
  void anUnresponsiveAddressDoesNotBlockTheOtherAddressesOfAHost() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        ScriptedServer server = answering();
        TcpProxy unused = TcpProxy.to("127.0.0.1", server.port());
        TcpProxy silent = unused.onOtherAddress("127.0.0.3", "127.0.0.1", server.port());
        TcpProxy second = unused.onOtherAddress("127.0.0.2", "127.0.0.1", server.port())) {
      silent.blackhole();
      try (Connection connection = connect(dns, "two-addresses.test", unused.port())) {
        get(connection);

        assertThat(second.accepted()).isEqualTo(1);
      }
    }
  }

  @Test
  void fallsBackToTheJdkResolverIfDnsDoesNotKnowTheHost() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        ScriptedServer server = answering();
        Connection connection = connect(dns, "only-the-jdk-knows.test", server.port())) {
      get(connection);
    }
  }

  @Test
  @Measured
  void resolvesFromTheHostsFileWhileDnsIsUnresponsive() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        ScriptedServer server = answering()) {
      dns.pause();
      try (Connection connection = connect(dns, "localhost", server.port())) {
        connection.awaitReady(Timed.limit(Duration.ofSeconds(2)));
        get(connection);
      } finally {
        dns.resume();
      }
    }
  }

  @Test
  void fallsBackToTheJdkResolverWhileDnsIsUnresponsive() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        ScriptedServer server = answering()) {
      dns.pause();
      try (Connection connection = connect(dns, "only-the-jdk-knows.test", server.port())) {
        get(connection); // within the timeout of ten seconds
      } finally {
        dns.resume();
      }
    }
  }

  @Test
  void connectsOnceAnUnknownHostAppearsInDns() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        ScriptedServer server = answering();
        Connection connection = connect(dns, HOST, server.port())) {
      await().until(() -> connection.endpoints().get(0).lastFailure().isPresent());
      assertThatThrownBy(() -> connection.awaitReady(Duration.ofSeconds(1)))
          .isInstanceOf(EtcdException.class)
          .hasMessageContaining(HOST + ":" + server.port() + ": cannot resolve host " + HOST);

      dns.records(new DnsRecords().host(HOST, "127.0.0.1"));

      connection.awaitReady(PATIENCE);
    }
  }

  @Test
  void skipsADnsServerThatRefusesQueries() {
    try (DnsServer refusing = DnsServer.start(DnsRecords.refusingAll());
        DnsServer knowing = DnsServer.start(new DnsRecords().host(HOST, "127.0.0.1"));
        ScriptedServer server = answering();
        Connection connection =
            Connection.builder()
                .endpoints("http://" + HOST + ":" + server.port())
                .dnsServers(refusing.address(), knowing.address())
                .build()) {
      get(connection);
    }
  }

  @Test
  void dnsServersRejectsAnUnresolvedAddressAndAnEmptyList() {
    assertThatThrownBy(
            () ->
                Connection.builder().dnsServers(InetSocketAddress.createUnresolved("dns.test", 53)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a server in dnsServers must have an IP address, but was dns.test");
    assertThatThrownBy(() -> Connection.builder().dnsServers())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at least one server");
  }
}
