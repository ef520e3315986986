package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests endpoint discovery from SRV records, with a real DNS server. */
@Timeout(90)
@Slow
class DnsSrvTest {
  private static final String SECURE = "_etcd-client-ssl._tcp.etcd.test";
  private static final String CLEAR = "_etcd-client._tcp.etcd.test";
  private static final DnsSrv IN_THE_CLEAR = DnsSrv.builder("etcd.test").plaintext(true).build();

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final DnsServer dns = DnsServer.start(new DnsRecords());
  private final ScriptedServer first = answering();
  private final ScriptedServer second = answering();

  @AfterEach
  void close() {
    dns.close();
    first.close();
    second.close();
  }

  private static ScriptedServer answering() {
    ScriptedServer server = ScriptedServer.start();
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  /** Returns records of two hosts, both on this machine. */
  private static DnsRecords records() {
    return new DnsRecords().host("m0.etcd.test", "127.0.0.1").host("m1.etcd.test", "127.0.0.1");
  }

  private ConnectionBuilder<Connection> builder(DnsSrv srv) {
    return Connection.builder().discover(srv).dnsServers(dns.address()).listener(events::add);
  }

  private Connection connect(DnsSrv srv) {
    return builder(srv).build();
  }

  private static void get(Connection connection) {
    get(connection, Duration.ofSeconds(10));
  }

  private static void get(Connection connection, Duration timeout) {
    Calls calls = Calls.over(connection);
    Calls within = calls.with(calls.settings().with(call -> call.timeout(timeout)));
    Blocking.await(within.call(GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  private static List<String> endpoints(Connection connection) {
    return connection.endpoints().stream().map(status -> status.endpoint().toString()).toList();
  }

  private String m0() {
    return "http://m0.etcd.test:" + first.port();
  }

  private String m1() {
    return "http://m1.etcd.test:" + second.port();
  }

  @Test
  void usesThePlaintextServiceIfConfigured() {
    dns.records(
        records()
            .service(SECURE, 0, 0, second.port(), "m1.etcd.test")
            .service(CLEAR, 0, 0, first.port(), "m0.etcd.test"));
    try (Connection connection = connect(IN_THE_CLEAR)) {
      get(connection);

      assertThat(endpoints(connection)).containsExactly(m0());
    }
  }

  @Test
  void aClusterAmongSeveralIsFoundByItsServiceName() {
    dns.records(
        records()
            .service("_etcd-client-blue._tcp.etcd.test", 0, 0, second.port(), "m1.etcd.test")
            .service(CLEAR, 0, 0, first.port(), "m0.etcd.test"));
    try (Connection connection =
        connect(DnsSrv.builder("etcd.test").serviceName("blue").plaintext(true).build())) {
      get(connection);

      assertThat(endpoints(connection)).containsExactly(m1());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsAMissingTlsServiceAndDoesNotFallBackToPlaintext(boolean isDenied) {
    DnsRecords records = records().service(CLEAR, 0, 0, first.port(), "m0.etcd.test");
    dns.records(isDenied ? records.noService(SECURE) : records);
    try (Connection connection = connect(DnsSrv.of("etcd.test"))) {
      await().until(() -> failures().size() == 1);

      assertThatThrownBy(() -> get(connection, Duration.ofSeconds(2)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.UNAVAILABLE))
          .hasMessageContaining(
              "no endpoint could be reached within 2 s: "
                  + SECURE
                  + ": no usable SRV records found, but "
                  + CLEAR
                  + " has records; to use them without TLS, set DnsSrv.Builder.plaintext(true)");
      assertThat(first.calls()).isEmpty();
    }
  }

  private List<ConnectionEvent.DiscoveryFailed> failures() {
    return events.stream()
        .filter(ConnectionEvent.DiscoveryFailed.class::isInstance)
        .map(ConnectionEvent.DiscoveryFailed.class::cast)
        .toList();
  }

  @Test
  void usesTheNextPriorityOnlyWhileNoPreferredEndpointIsConnected() {
    try (TcpProxy better = TcpProxy.to("127.0.0.1", first.port())) {
      dns.records(
          records()
              .service(CLEAR, 10, 0, better.port(), "m0.etcd.test")
              .service(CLEAR, 20, 0, second.port(), "m1.etcd.test"));
      String best = "http://m0.etcd.test:" + better.port();
      try (Connection connection = connect(IN_THE_CLEAR)) {
        get(connection);
        assertThat(endpoints(connection)).containsExactly(best);

        better.refuse();
        get(connection);
        assertThat(endpoints(connection)).containsExactly(best, m1());
        assertThat(second.received(KVGrpc.getRangeMethod())).hasSize(1);

        better.heal();
        await().until(() -> endpoints(connection).equals(List.of(best)));
        get(connection);
        assertThat(second.received(KVGrpc.getRangeMethod())).hasSize(1);
      }
    }
  }

  @Test
  void fallsBackToTheNextPriorityIfThePreferredEndpointIsUnresponsive() {
    try (TcpProxy silent = TcpProxy.to("127.0.0.1", first.port())) {
      silent.blackhole();
      dns.records(
          records()
              .service(CLEAR, 10, 0, silent.port(), "m0.etcd.test")
              .service(CLEAR, 20, 0, second.port(), "m1.etcd.test"));
      try (Connection connection = connect(IN_THE_CLEAR)) {
        get(connection); // long before the timeout of ten seconds

        assertThat(second.received(KVGrpc.getRangeMethod())).hasSize(1);
      }
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void queriesRecordsAgainWhenTheirTtlExpiresAndNotBefore() {
    dns.records(records().service(CLEAR, 0, 0, first.port(), "m0.etcd.test").ttl(8));
    long start = System.nanoTime();
    try (Connection connection = connect(IN_THE_CLEAR)) {
      get(connection);
      long asked = dns.servicesAsked(CLEAR);
      // a query is repeated if its response is not read within two seconds
      long repeated = Duration.ofNanos(System.nanoTime() - start).toSeconds() / 2;

      dns.records(records().service(CLEAR, 0, 0, second.port(), "m1.etcd.test").ttl(8));
      await().until(() -> endpoints(connection).equals(List.of(m1())));

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(8));
      assertThat(asked).isBetween(1L, 1 + repeated);
      assertThat(dns.servicesAsked(CLEAR)).isEqualTo(asked + 1);
      await()
          .untilAsserted(
              () ->
                  assertThat(events)
                      .filteredOn(ConnectionEvent.EndpointsChanged.class::isInstance)
                      .containsExactly(
                          new ConnectionEvent.EndpointsChanged(List.of(Endpoint.parse(m0()))),
                          new ConnectionEvent.EndpointsChanged(List.of(Endpoint.parse(m1())))));
    }
  }

  @Test
  void refreshesRecordsBeforeTheirTtlExpiresIfAnEndpointDisconnects() {
    try (TcpProxy old = TcpProxy.to("127.0.0.1", first.port())) {
      dns.records(records().service(CLEAR, 0, 0, old.port(), "m0.etcd.test").ttl(3_600));
      try (Connection connection = connect(IN_THE_CLEAR)) {
        get(connection);

        dns.records(records().service(CLEAR, 0, 0, second.port(), "m1.etcd.test").ttl(3_600));
        old.refuse();

        await().until(() -> endpoints(connection).equals(List.of(m1())));
        get(connection);
      }
    }
  }

  enum Failure {
    NO_SUCH_NAME,
    REFUSED,
    SILENT
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void keepsTheEndpointsIfADnsLookupFails(Failure failure) {
    dns.records(records().service(CLEAR, 0, 0, first.port(), "m0.etcd.test"));
    try (Connection connection = connect(IN_THE_CLEAR)) {
      get(connection);
      switch (failure) {
        case NO_SUCH_NAME -> dns.records(new DnsRecords());
        case REFUSED -> dns.records(DnsRecords.refusingAll());
        case SILENT -> dns.pause();
      }

      await()
          .untilAsserted(
              () ->
                  assertThat(failures())
                      .as("after %d queries and %s", dns.servicesAsked(CLEAR), events)
                      .isNotEmpty());

      assertThat(failures().get(0).source()).isEqualTo("DNS");
      assertThat(failures().get(0).reason())
          .contains(
              switch (failure) {
                case NO_SUCH_NAME -> CLEAR + ": no usable SRV records found";
                case REFUSED -> "answered Refused(5)";
                case SILENT -> "did not answer";
              });
      get(connection);
      assertThat(endpoints(connection)).containsExactly(m0());
    } finally {
      if (failure == Failure.SILENT) {
        dns.resume();
      }
    }
  }

  @Test
  @Measured
  void buildDoesNotBlockWhileDnsIsUnresponsive() {
    dns.records(records().service(CLEAR, 0, 0, first.port(), "m0.etcd.test"));
    dns.pause();
    long start = System.nanoTime();
    try (Connection connection = connect(IN_THE_CLEAR)) {
      Timed.check(
          () ->
              assertThat(Duration.ofNanos(System.nanoTime() - start))
                  .isLessThan(Duration.ofSeconds(2)));
      assertThat(connection.endpoints()).isEmpty();

      assertThatThrownBy(() -> connection.awaitReady(Duration.ofMillis(100)))
          .hasMessageContaining(CLEAR + " is still being looked up");
      await().until(() -> !failures().isEmpty());
      assertThatThrownBy(() -> get(connection, Duration.ofSeconds(2)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.UNAVAILABLE))
          .hasMessageContaining("did not answer");

      dns.resume();
      connection.awaitReady(PATIENCE);
      get(connection);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void replaceEndpointsStopsDnsDiscovery() {
    dns.records(records().service(CLEAR, 0, 0, first.port(), "m0.etcd.test"));
    try (Connection connection = connect(IN_THE_CLEAR)) {
      get(connection);

      connection.replaceEndpoints(List.of(second.endpoint()));
      long asked = dns.servicesAsked(CLEAR);
      second.close();

      await()
          .during(Duration.ofSeconds(7))
          .until(() -> endpoints(connection).equals(List.of(second.endpoint())));
      assertThat(dns.servicesAsked(CLEAR)).isEqualTo(asked);
    }
  }

  @Test
  void rejectsPinningToAnEndpointWhileNoneHasBeenDiscovered() {
    try (Connection connection = connect(IN_THE_CLEAR)) {
      assertThatThrownBy(() -> Calls.over(connection).at(Endpoint.parse(first.endpoint())))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("endpoint must be one of []");
    }
  }

  @Test
  void rejectsContradictoryDiscoverySettings() {
    assertThatThrownBy(() -> builder(IN_THE_CLEAR).endpoints("http://127.0.0.1:1").build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("endpoints(...) and discover(...) cannot be combined");
    assertThatThrownBy(() -> builder(IN_THE_CLEAR).tls(Tls.system()).build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("TLS settings need https or unixs endpoints");
    assertThatThrownBy(
            () ->
                Connection.builder()
                    .endpoints("unix:///run/etcd.sock")
                    .followMembers(MemberSync.DEFAULT)
                    .build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("followMembers needs http or https endpoints");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "a..b", "http://etcd.test", "etcd.test:2379", "ä.test"})
  void rejectsAnInvalidDomain(String domain) {
    assertThatThrownBy(() -> DnsSrv.of(domain))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("domain must be a name such as example.com, but was \"" + domain + "\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a.b", "a_b"})
  void rejectsAnInvalidServiceName(String name) {
    assertThatThrownBy(() -> DnsSrv.builder("etcd.test").serviceName(name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("serviceName must be 1 to 40 letters, digits and hyphens");
  }
}
