package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.OpenSsl;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.files.CertificateFile;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests TLS with host names that contain underscores, such as those that Docker Compose creates.
 */
@Timeout(60)
@Slow
class UnderscoreHostTest {
  private static final String HOST = "shop_etcd_1";
  private static final String NEW_KEY =
      " -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ";

  @AutoClose private static final Certificates OTHERS = Certificates.create();
  @TempDir private static Path folder;
  private static Path ca;
  @AutoClose private static DnsServer dns;

  @BeforeAll
  static void start() {
    ca = openSsl("ca.pem", "req -x509 -subj /CN=ca" + NEW_KEY + "ca.key");
    openSsl("request", "req -new -subj /CN=" + HOST + NEW_KEY + "server.key");
    dns =
        DnsServer.start(
            new DnsRecords().host(HOST, "127.0.0.1").host("etcd_1.shop.test", "127.0.0.1"));
  }

  /** Runs openssl, because Netty cannot create certificates for names with an underscore. */
  private static Path openSsl(String name, String command) {
    return new OpenSsl(folder).file(name, command.split(" "));
  }

  private static CertificateFiles dns(String name) throws IOException {
    return issue("subjectAltName=DNS:" + name);
  }

  private static CertificateFiles issue(String extensions) throws IOException {
    Path file =
        Files.writeString(Files.createTempFile(folder, "server", ""), extensions).getFileName();
    Path certificate =
        openSsl(
            file + ".pem",
            "x509 -req -in request -CA ca.pem -CAkey ca.key -CAcreateserial -extfile " + file);
    return new CertificateFiles(certificate, folder.resolve("server.key"));
  }

  private static Tls.Builder trusting() {
    return Tls.builder().trust(ca);
  }

  static Stream<Arguments> accepted() throws IOException {
    return Stream.of(
        arguments(HOST, dns(HOST), trusting()),
        arguments("Etcd_1.shop.test", dns("ETCD_1.shop.test"), trusting()),
        arguments("127.0.0.1", dns(HOST), trusting().serverName(HOST + ".")),
        arguments(HOST, dns("*.Shop.test"), trusting().serverName("etcd.shop.test.")),
        arguments(HOST, dns("etcd"), trusting().serverName("etcd")));
  }

  static Stream<Arguments> refused() throws Exception {
    String untrusted = "unable to find valid certification path";
    return Stream.of(
        arguments(
            HOST,
            dns("shop_etcd_10"),
            trusting(),
            "exactly shop_etcd_1; the certificate has [shop_etcd_10]"),
        arguments(
            HOST,
            dns("shop-etcd-1"),
            trusting(),
            "Use a host name that is listed in the certificate"),
        arguments("etcd_1.shop.test", dns("*.shop.test"), trusting(), "has [*.shop.test]"),
        arguments(
            // the host is only in the CN
            HOST, issue("subjectKeyIdentifier=hash"), trusting(), "has none"),
        arguments(HOST, issue("subjectAltName=IP:127.0.0.1"), trusting(), "has none"),
        arguments(HOST, OTHERS.expiredMember(0), Tls.builder().trust(OTHERS.ca()), "NotAfter"),
        arguments(HOST, dns(HOST), Tls.builder().trust(OTHERS.ca()), untrusted),
        arguments(
            HOST,
            issue("subjectAltName=DNS:" + HOST + "\nextendedKeyUsage=clientAuth"),
            trusting(),
            "Extended key usage"),
        arguments(HOST, dns(HOST), Tls.builder(), untrusted),
        arguments(
            HOST, dns(HOST), Tls.builder().sslContext(jdkContext()), "set Tls.Builder.serverName"));
  }

  private static SSLContext jdkContext() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", CertificateFile.read(ca, Files.readAllBytes(ca)).get(0));
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static Connection connect(String host, ScriptedServer server, Tls.Builder tls) {
    return Connection.builder()
        .endpoints("https://" + host + ":" + server.port())
        .dnsServers(dns.address())
        .tls(tls.build())
        .build();
  }

  @ParameterizedTest
  @MethodSource("accepted")
  void aTrustedCertificateWithTheNameIsAccepted(
      String host, CertificateFiles certificate, Tls.Builder tls) {
    try (ScriptedServer server = ScriptedServer.builder().tls(certificate).start();
        Connection connection = connect(host, server, tls)) {
      connection.awaitReady(PATIENCE);
    }
  }

  @ParameterizedTest
  @MethodSource("refused")
  void rejectsACertificateThatCannotBeVerifiedForTheHost(
      String host, CertificateFiles certificate, Tls.Builder tls, String reason) {
    try (ScriptedServer server = ScriptedServer.builder().tls(certificate).start();
        Connection connection = connect(host, server, tls)) {
      Polling.find(
          "a failure",
          PATIENCE,
          () -> connection.endpoints().get(0).lastFailure().flatMap(EndpointFailure::cause));

      assertThat(connection.outageReason().orElseThrow()).contains(reason);
    }
  }
}
