package dev.rondo.etcd.integration.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.KeyAlgorithm;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Connects with kinds of keys that etcd accepts, and that Netty's BoringSSL does not. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
class KeyAlgorithmsTest {
  @Parameter EtcdBackend backend;

  @Test
  void theCertificateOfAutoTlsCanBeTrusted(@TempDir Path data) {
    try (Certificates replaced = Certificates.create();
        EtcdCluster cluster =
            backend
                .cluster()
                .tls(replaced)
                .flag("--cert-file=")
                .flag("--key-file=")
                .flag("--auto-tls")
                .flag("--data-dir=" + data)
                .start()) {
      assertWorks(cluster, Tls.builder().trust(data.resolve("fixtures/client/cert.pem")));
    }
  }

  @ParameterizedTest(name = "CA {0}, server and client {1}")
  @CsvSource({"P_256, P_521", "P_256, ED25519", "P_521, P_256", "ED25519, P_256"})
  void mutualTlsWorks(KeyAlgorithm ca, KeyAlgorithm issued) {
    try (Certificates certificates = Certificates.withKeys(ca, issued);
        EtcdCluster cluster = backend.cluster().tls(certificates).clientAuth().start()) {
      CertificateFiles own = certificates.client();

      assertWorks(
          cluster, Tls.builder().trust(certificates.ca()).identity(own.certificate(), own.key()));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"P_521", "ED25519"})
  void callsSucceedIfTheServerKeyAlgorithmDiffersFromTheTrustedCa(KeyAlgorithm member) {
    try (Certificates certificates = Certificates.withKeys(KeyAlgorithm.P_256, member);
        EtcdCluster cluster = backend.cluster().tls(certificates).start()) {
      assertWorks(cluster, Tls.builder().trust(certificates.ca()));
    }
  }

  @Test
  void callsSucceedWithAnEd25519IntermediateCaSentOnlyInTheHandshake(@TempDir Path folder)
      throws Exception {
    var ca = new CertificateBuilder().setIsCertificateAuthority(true);
    X509Bundle root = ca.copy().ecp256().subject("CN=root").buildSelfSigned();
    X509Bundle issuer =
        ca.copy()
            .algorithm(CertificateBuilder.Algorithm.ed25519)
            .subject("CN=issuer")
            .buildIssuedBy(root);
    X509Bundle own =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=member")
            .addSanIpAddress("127.0.0.1")
            .buildIssuedBy(issuer);
    var files =
        new CertificateFiles(
            Files.writeString(
                folder.resolve("chain.pem"), own.getCertificatePEM() + issuer.getCertificatePEM()),
            Files.writeString(folder.resolve("own.key"), own.getPrivateKeyPEM()));
    Path trusted = Files.writeString(folder.resolve("root.pem"), root.getCertificatePEM());

    try (Certificates replaced = Certificates.create();
        EtcdCluster cluster = backend.cluster().tls(replaced).certificate(0, files).start()) {
      assertWorks(cluster, Tls.builder().trust(trusted));
    }
  }

  private static void assertWorks(EtcdCluster cluster, Tls.Builder tls) {
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).tls(tls.build()).build()) {
      etcd.kv().put("key", "value");

      assertThat(etcd.kv().get("key")).isPresent();
    }
  }
}
