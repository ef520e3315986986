package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.JdkTrustStore;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.netty.GrpcSslContexts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that, with TLS, a forged SRV response cannot make the client send its credentials to
 * another server.
 */
@Timeout(90)
@Slow
class SrvTargetTrustTest {
  private static final String DOMAIN = "shop.test";
  private static final String RECORD = "_etcd-client-ssl._tcp.shop.test";
  private static final String STRANGER = "stranger.test";

  /** The ways to give a connection its trusted CAs. */
  enum Trust {
    BUILDER,
    SSL_CONTEXT,
    NETTY_CONTEXT
  }

  private final DnsServer dns = DnsServer.start(new DnsRecords());
  private final Certificates publicCa = Certificates.create();
  private final Certificates privateCa = Certificates.create();
  private final SystemProperty trustStore = JdkTrustStore.replaceWith(publicCa);
  private final List<ScriptedServer> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(ScriptedServer::close);
    dns.close();
    trustStore.close();
    privateCa.close();
    publicCa.close();
  }

  /** Starts a server with this certificate, and makes it the only SRV target. */
  private ScriptedServer publish(String target, CertificateFiles certificate) {
    ScriptedServer server = ScriptedServer.builder().tls(certificate).start();
    servers.add(server);
    server.scriptQuorumProbes(); // so that every kind of request is recorded
    server.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> call.reply(StatusResponse.getDefaultInstance()));
    server.on(
        AuthGrpc.getAuthenticateMethod(),
        (request, call) -> call.reply(AuthenticateResponse.newBuilder().setToken("t").build()));
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    dns.records(
        new DnsRecords().host(target, "127.0.0.1").service(RECORD, 0, 0, server.port(), target));
    return server;
  }

  private ConnectionBuilder<Connection> builder() {
    return Connection.builder()
        .discover(DnsSrv.of(DOMAIN))
        .dnsServers(dns.address())
        .user("shop", "secret")
        .calls(call -> call.timeout(PATIENCE));
  }

  /** Returns settings that use the JDK's trust store. */
  private static Tls trustingJdk(Trust trust) throws Exception {
    return switch (trust) {
      case BUILDER -> Tls.system();
      case SSL_CONTEXT -> {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, null, null);
        yield Tls.builder().sslContext(context).build();
      }
      case NETTY_CONTEXT ->
          Tls.builder()
              .nettyContext(NettySslContext.of(GrpcSslContexts.forClient().build()))
              .build();
    };
  }

  @SuppressWarnings("try") // an SSL context keeps the trust store that it was created with
  private Tls trustingPrivateCa(Trust trust) throws Exception {
    if (trust == Trust.BUILDER) {
      return Tls.builder().trust(privateCa.ca()).build();
    }
    try (SystemProperty briefly = JdkTrustStore.replaceWith(privateCa)) {
      return trustingJdk(trust);
    }
  }

  private static void get(Connection connection) {
    Blocking.await(
        Calls.over(connection)
            .call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  private static void assertRejects(Connection connection, ScriptedServer server) {
    Throwable failure = catchThrowable(() -> get(connection));

    assertThat(server.received(AuthGrpc.getAuthenticateMethod())).isEmpty();
    assertThat(server.calls()).isEmpty();
    assertThat(failure)
        .isInstanceOf(MisconfigurationException.class)
        .hasMessageContainingAll(
            "outside the domain shop.test", "Tls.Builder.serverName", "followMembers");
  }

  @ParameterizedTest
  @EnumSource
  void rejectsATargetOutsideTheDomainWithAPublicCertificateForItsOwnName(Trust trust)
      throws Exception {
    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));

    try (Connection connection = builder().tls(trustingJdk(trust)).build()) {
      assertRejects(connection, server);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"myshop.test", "shop.test.stranger.test"})
  void aSimilarNameIsOutsideTheDomain(String target) {
    ScriptedServer server = publish(target, publicCa.dns(target));

    try (Connection connection = builder().build()) {
      assertRejects(connection, server);
    }
  }

  @ParameterizedTest
  @CsvSource({"shop.test, shop.test", "SHOP.test., m0.shop.test", "shop.test, M0.eu.Shop.test."})
  void aTargetInTheDomainIsVerifiedUnderItsOwnName(String domain, String target) {
    publish(target, publicCa.dns(target.replaceFirst("\\.$", "")));

    try (Connection connection = builder().discover(DnsSrv.of(domain)).build()) {
      get(connection);
    }
  }

  @Test
  void takesTheDomainFromAFullRecordNameAfterItsServiceAndProtocolLabels() {
    DnsSrv byName = DnsSrv.builderForName(RECORD).build();
    publish("m0.shop.test", publicCa.dns("m0.shop.test"));
    try (Connection connection = builder().discover(byName).build()) {
      get(connection);
    }

    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));
    try (Connection connection = builder().discover(byName).build()) {
      assertRejects(connection, server);
    }
  }

  @Test
  void aTargetOutsideTheDomainIsAcceptedWithACertificateForTheDomain() {
    publish(STRANGER, publicCa.dns(DOMAIN));

    try (Connection connection = builder().build()) {
      get(connection);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCertificateForBothTheTargetAndTheDomainIsAccepted(Trust trust) throws Exception {
    publish(STRANGER, publicCa.dns(STRANGER, DOMAIN));

    try (Connection connection = builder().tls(trustingJdk(trust)).build()) {
      get(connection);
    }
  }

  @Test
  void aServerNameAllowsATargetOutsideTheDomain() {
    publish(STRANGER, publicCa.dns("members.test"));

    try (Connection connection =
        builder().tls(Tls.builder().serverName("members.test").build()).build()) {
      get(connection);
    }
  }

  @ParameterizedTest
  @EnumSource
  void rejectsAnotherTeamsServerWithTheSamePrivateCa(Trust trust) throws Exception {
    ScriptedServer server = publish(STRANGER, privateCa.dns(STRANGER));

    try (Connection connection = builder().tls(trustingPrivateCa(trust)).build()) {
      assertRejects(connection, server);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPrivateCertificateForTheDomainAllowsATargetOutsideTheDomain(Trust trust) throws Exception {
    ScriptedServer server = publish(STRANGER, privateCa.dns(DOMAIN));

    try (Connection connection = builder().tls(trustingPrivateCa(trust)).build()) {
      get(connection);
      server.proxy().cut(); // the next handshake may resume the TLS session
      get(connection);
    }
  }

  @Test
  void followMembersDoesNotAskARejectedTargetForTheMemberList() {
    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));

    try (Connection connection = builder().followMembers(MemberSync.DEFAULT).build()) {
      assertRejects(connection, server);
    }
  }

  @Test
  void aRejectedTargetStaysRejectedWhenItsUrlIsCopied() {
    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));
    try (Connection connection = builder().build()) {
      assertRejects(connection, server);
      List<String> urls = List.of(connection.endpoints().get(0).endpoint().toString());

      try (Connection other = connection.connectTo(urls)) {
        other.replaceEndpoints(urls);

        assertRejects(other, server);
      }
    }
  }

  @Test
  void replaceTlsReevaluatesWhetherATargetIsAllowed() {
    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));
    try (Connection connection = builder().build()) {
      assertRejects(connection, server);

      connection.replaceTls(Tls.builder().serverName(STRANGER).build());
      connection.awaitReady(PATIENCE);
      connection.replaceTls(Tls.system());

      await()
          .untilAsserted(
              () ->
                  assertThat(connection.endpoints().get(0).lastFailure())
                      .map(EndpointFailure::reason)
                      .hasValueSatisfying(
                          reason -> assertThat(reason).contains("outside the domain")));
    }
  }

  @Test
  void aRejectedTargetStaysRejectedAfterTheClientCertificateIsReloaded(@TempDir Path directory)
      throws Exception {
    ScriptedServer server = publish(STRANGER, publicCa.dns(STRANGER));
    Path identity = directory.resolve("identity.pem");
    write(identity, privateCa.client("first"));
    Tls tls = Tls.builder().identity(identity, identity).build();
    // A new Connection reloads the changed file immediately.
    write(identity, privateCa.client("second"));

    try (Connection connection = builder().tls(tls).build()) {
      await()
          .until(() -> connection.clientCertificate().orElseThrow().subject().contains("second"));
      long attempts = server.proxy().accepted();
      // Once two more connection attempts have started, one that began after the reload has ended.
      await().until(() -> server.proxy().accepted() >= attempts + 2);

      assertRejects(connection, server);
    }
  }

  private static void write(Path file, CertificateFiles identity) throws Exception {
    Files.writeString(
        file, Files.readString(identity.certificate()) + Files.readString(identity.key()));
  }
}
