package dev.rondo.etcd.balancer.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.OpenSsl;
import dev.rondo.etcd.files.CertificateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests name constraints with hosts that {@code etcdctl} could not resolve in a comparison. */
class ServerNamesTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          permitted;DNS:shop.test             | DNS:*.shop.test                   | true
          permitted;DNS:.shop.test            | DNS:*.shop.test,DNS:a_1.shop.test | true
          permitted;DNS:shop.test             | DNS:*.shop.test,DNS:bank.test     | false
          excluded;DNS:etcd.shop.test         | DNS:*.shop.test                   | false
          permitted;IP:10.0.0.0/255.0.0.0     | DNS:*.shop.test,IP:10.0.0.1       | true
          permitted;IP:10.0.0.0/255.0.0.0     | DNS:*.shop.test,IP:192.0.2.1      | false
          excluded;IP:10.0.0.0/255.0.0.0      | DNS:*.shop.test,IP:::1            | true
          """)
  void constraintsApplyToTheHostAndToAllAlternativeNames(
      String constraint, String alternativeNames, boolean isPermitted) throws Exception {
    var names = new ServerNames(certificate("subjectAltName=" + alternativeNames));
    names.require("etcd.shop.test", "*.shop.test");

    assertThat(names.arePermittedBy(certificate("nameConstraints=" + constraint)))
        .isEqualTo(isPermitted);
  }

  private X509Certificate certificate(String extension) throws IOException {
    String command = "req -x509 -subj /CN=name -newkey ed25519 -nodes -keyout key -addext ";
    Path file = new OpenSsl(folder).file("certificate", (command + extension).split(" "));
    return CertificateFile.read(file, Files.readAllBytes(file)).get(0);
  }
}
