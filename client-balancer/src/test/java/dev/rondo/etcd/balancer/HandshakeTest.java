package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCounted;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests TLS handshakes, both with an SSL context that the application supplies and with the context
 * that Rondo builds.
 */
@Timeout(60)
@Slow
class HandshakeTest {
  private static final Duration BRIEF = Duration.ofSeconds(1);
  private static final Certificates CERTIFICATES = Certificates.create();
  private static final CertificateFiles OWN = CERTIFICATES.ip("127.0.0.1");

  @AfterAll
  static void deleteCertificates() {
    CERTIFICATES.close();
  }

  private static Connection connect(ScriptedServer server, Tls tls) {
    return Connection.builder().endpoints(server.endpoint()).tls(tls).build();
  }

  private static RangeResponse get(Connection connection) {
    return get(Calls.over(connection));
  }

  private static RangeResponse get(Calls calls) {
    return Blocking.await(calls.call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  private static ScriptedServer answering(ScriptedServer server) {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  private static X509Certificate certificate(Path file) throws Exception {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /** Returns an SSL context that trusts the test CA and presents a client certificate. */
  private static SSLContext context(String protocol) throws Exception {
    CertificateFiles client = CERTIFICATES.client();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", certificate(CERTIFICATES.ca()));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    store.setKeyEntry(
        "client",
        Tls.builder().identity(client.certificate(), client.key()).build().identity().value().key(),
        new char[0],
        new X509Certificate[] {certificate(client.certificate())});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance(protocol);
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static void assertRefused(Connection connection, String reason) {
    await().until(() -> connection.endpoints().get(0).lastFailure().isPresent());
    Calls calls = Calls.over(connection);
    Calls brief = calls.with(calls.settings().with(settings -> settings.timeout(BRIEF)));

    EtcdException ready =
        catchThrowableOfType(EtcdException.class, () -> connection.awaitReady(BRIEF));
    EtcdException call = catchThrowableOfType(EtcdException.class, () -> get(brief));

    assertThat(List.of(ready, call))
        .allSatisfy(
            refusal -> {
              assertThat(refusal.code()).isEqualTo(Code.UNAVAILABLE);
              assertThat(refusal)
                  .hasMessageContaining("https://127.0.0.1:")
                  .hasMessageFindingMatch(reason);
            });
  }

  @Test
  void aJdkSslContextSuppliesTrustAndTheClientCertificate() throws Exception {
    try (ScriptedServer server =
            answering(ScriptedServer.builder().tls(OWN).clientAuth(CERTIFICATES.ca()).start());
        Connection connection = connect(server, Tls.builder().sslContext(context("TLS")).build())) {
      assertThat(get(connection)).isNotNull();

      assertThat(server.calls().get(0).clientCertificate())
          .get()
          .extracting(shown -> shown.getSubjectX500Principal().getName())
          .isEqualTo("CN=client");
    }
  }

  @Test
  void rejectsAWrongHostNameWithAJdkSslContext() throws Exception {
    try (ScriptedServer wrong =
            answering(ScriptedServer.builder().tls(CERTIFICATES.wrongName()).start());
        Connection connection = connect(wrong, Tls.builder().sslContext(context("TLS")).build());
        Connection fixed =
            connect(
                wrong,
                Tls.builder()
                    .sslContext(context("TLS"))
                    .serverName("elsewhere.etcd.test")
                    .build())) {
      assertRefused(connection, "No subject alternative names matching IP address 127.0.0.1 found");
      assertThat(wrong.calls()).isEmpty();
      assertThat(get(fixed)).isNotNull();
    }
  }

  @Test
  void verifiesEachEndpointAgainstItsOwnHostNameWithAJdkSslContext() throws Exception {
    try (ScriptedServer first = answering(ScriptedServer.builder().tls(OWN).start());
        ScriptedServer second =
            answering(
                ScriptedServer.builder()
                    .host("127.0.0.2")
                    .tls(CERTIFICATES.ip("127.0.0.2"))
                    .start());
        ScriptedServer wrong =
            answering(ScriptedServer.builder().host("127.0.0.3").tls(OWN).start());
        Connection connection =
            Connection.builder()
                .endpoints(first.endpoint(), second.endpoint(), wrong.endpoint())
                .tls(Tls.builder().sslContext(context("TLS")).build())
                .build()) {
      await().until(() -> ConnectionTest.connected(connection) == 2);

      for (int i = 0; i < 20; i++) {
        get(connection);
      }

      assertThat(first.calls()).isNotEmpty();
      assertThat(second.calls()).isNotEmpty();
      assertThat(wrong.calls()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void negotiatesACommonTlsVersion(String version) throws Exception {
    try (ScriptedServer server =
            answering(ScriptedServer.builder().tls(OWN).protocols(version).start());
        Connection ours = connect(server, Tls.builder().trust(CERTIFICATES.ca()).build());
        Connection own = connect(server, Tls.builder().sslContext(context(version)).build())) {
      assertThat(get(ours)).isNotNull();
      assertThat(get(own)).isNotNull();
    }
  }

  @Test
  void reportsATlsVersionMismatch() throws Exception {
    try (ScriptedServer server =
            answering(ScriptedServer.builder().tls(OWN).protocols("TLSv1.3").start());
        Connection connection =
            connect(server, Tls.builder().sslContext(context("TLSv1.2")).build())) {
      assertRefused(connection, "protocol_version");
    }
  }

  @Test
  void reportsAFailedHandshakeIfThereIsNoCommonCipherSuite() throws Exception {
    // The client does not offer this cipher suite, because HTTP/2 forbids it.
    String cbc = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA";
    try (ScriptedServer server =
            answering(
                ScriptedServer.builder().tls(OWN).protocols("TLSv1.2").cipherSuites(cbc).start());
        Connection connection = connect(server, Tls.builder().trust(CERTIFICATES.ca()).build())) {
      // etcd and newer versions of Netty send a TLS alert, while older versions of Netty close the
      // connection. BoringSSL reports the alert in upper case. The JDK's TLS implementation, to
      // which the client then falls back, reports it in lower case.
      assertRefused(connection, "(?i)handshake_failure|Connection closed while performing TLS");
    }
  }

  @Test
  void negotiatesACommonCipherSuite() throws Exception {
    try (ScriptedServer server =
            answering(
                ScriptedServer.builder()
                    .tls(OWN)
                    .protocols("TLSv1.2")
                    .cipherSuites("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")
                    .start());
        Connection ours = connect(server, Tls.builder().trust(CERTIFICATES.ca()).build());
        Connection own = connect(server, Tls.builder().sslContext(context("TLS")).build())) {
      assertThat(get(ours)).isNotNull();
      assertThat(get(own)).isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%", "%25"})
  void ignoresTheIpv6ZoneWhenVerifyingTheCertificate(String separator) throws Exception {
    NetworkInterface loopback =
        NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]);
    assumeTrue(loopback != null, "needs IPv6");
    String host = "[::1" + separator + loopback.getName() + "]";
    try (ScriptedServer server =
            answering(ScriptedServer.builder().tls(CERTIFICATES.ip("::1")).start());
        TcpProxy overIpv6 = TcpProxy.between("::1", "127.0.0.1", server.port());
        Connection connection =
            Connection.builder()
                .endpoints("https://" + host + ":" + overIpv6.port())
                .tls(Tls.builder().trust(CERTIFICATES.ca()).build())
                .build()) {
      assertThat(get(connection)).isEqualTo(RangeResponse.getDefaultInstance());
    }
  }

  @ParameterizedTest
  @EnumSource(SslProvider.class)
  void usesANettySslContextWithHostNameVerificationAndDoesNotReleaseIt(SslProvider provider)
      throws Exception {
    CertificateFiles client = CERTIFICATES.client();
    SslContext context =
        SslContextBuilder.forClient()
            .sslProvider(provider)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    "h2"))
            .trustManager(CERTIFICATES.ca().toFile())
            .keyManager(client.certificate().toFile(), client.key().toFile())
            .build();
    Tls.Builder tls = Tls.builder().nettyContext(NettySslContext.of(context));

    try (ScriptedServer server =
            answering(
                ScriptedServer.builder()
                    .tls(CERTIFICATES.wrongName())
                    .clientAuth(CERTIFICATES.ca())
                    .start());
        Connection connection =
            Connection.builder().endpoints(server.endpoint()).tls(tls.build()).build()) {
      assertThatThrownBy(() -> get(connection))
          .hasMessageContaining("No subject alternative names matching IP address 127.0.0.1");

      connection.replaceTls(tls.serverName("elsewhere.etcd.test").build());
      connection.awaitReady(PATIENCE);
      get(connection);

      assertThat(server.calls().get(0).clientCertificate()).isPresent();
    }
    if (context instanceof ReferenceCounted counted) {
      await().until(() -> counted.refCnt() == 1);
      counted.release();
    }
  }

  @Test
  void rejectsAnUnusableNettySslContextBeforeConnecting() throws Exception {
    SslContext forServers =
        GrpcSslContexts.forServer(OWN.certificate().toFile(), OWN.key().toFile()).build();
    SslContext withoutAlpn = SslContextBuilder.forClient().build();
    NettySslContext usable = NettySslContext.of(GrpcSslContexts.forClient().build());

    assertThatThrownBy(() -> NettySslContext.of(forServers))
        .hasMessageStartingWith(
            "the SslContext is a server context, but a client context is required");
    assertThatThrownBy(() -> NettySslContext.of(withoutAlpn))
        .hasMessageStartingWith("the SslContext must offer HTTP/2 (h2) with ALPN, but offers []");
    assertThatThrownBy(Tls.builder().nettyContext(usable).trust(CERTIFICATES.ca())::build)
        .hasMessageStartingWith("nettyContext cannot be combined with sslContext, trust");
  }
}
