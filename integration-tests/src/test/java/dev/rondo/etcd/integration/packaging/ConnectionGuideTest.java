package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the snippets of the guide about a context of Netty and about replacing TLS. */
@Timeout(60)
class ConnectionGuideTest {
  private static final Path PAGE = Path.of("../docs/guide/endpoints-tls-login.md");
  private static final Path THIS =
      Path.of("src/test/java", ConnectionGuideTest.class.getName().replace('.', '/') + ".java");

  @Test
  void aClientWithoutACertificateConnectsOnceItsTlsIsReplaced() throws IOException {
    try (Certificates certificates = Certificates.create()) {
      Path ca = certificates.ca();
      CertificateFiles member = certificates.member(0);
      CertificateFiles client = certificates.client();
      CompanionTls tls =
          CompanionTls.builder().identity(member.certificate(), member.key()).clientCa(ca).build();
      try (CompanionCluster cluster = CompanionCluster.builder().tls(tls).start()) {
        connect(
            Etcd.builder().endpoints(cluster.endpoints()), ca, client.certificate(), client.key());
      }
    }
  }

  private static void connect(ConnectionBuilder<Etcd> builder, Path ca, Path certificate, Path key)
      throws IOException {
    SslContext context = GrpcSslContexts.forClient().trustManager(ca.toFile()).build();
    builder.tls(Tls.builder().nettyContext(NettySslContext.of(context)).build());

    try (Etcd etcd = builder.build()) {
      etcd.connection().replaceTls(Tls.builder().trust(ca).identity(certificate, key).build());

      etcd.awaitReady(Duration.ofSeconds(20));
      assertThat(etcd.kv().get("orders/17")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"A context of Netty", "Replacing TLS at run time"})
  void theSnippetOfASectionIsPartOfThisTest(String heading) throws IOException {
    String page = Files.readString(PAGE);
    String snippet = page.substring(page.indexOf("# " + heading)).split("```(java\\R)?", -1)[1];

    assertThat(Snippet.lines(Files.readString(THIS))).containsSequence(Snippet.lines(snippet));
  }
}
