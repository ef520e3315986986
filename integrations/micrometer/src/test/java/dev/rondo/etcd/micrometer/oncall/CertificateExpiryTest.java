package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the log and a gauge follow the client certificate. */
@Slow
class CertificateExpiryTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final MeterRegistry registry = new SimpleMeterRegistry();

  private double secondsLeft() {
    return registry.get("etcd.client.certificate.expiry").timeGauge().value(TimeUnit.SECONDS);
  }

  @Test
  void eachTlsChangeIsLoggedOnceAndUpdatesTheExpiryGauge() throws IOException {
    try (Certificates certificates = Certificates.create();
        ScriptedServer server = ScriptedServer.builder().tls(certificates.member(0)).start()) {
      CertificateFiles files = certificates.expiredClient();
      Tls tls =
          Tls.builder()
              .trust(certificates.ca())
              .identity(files.certificate(), files.key())
              .reloadEvery(ofSeconds(1))
              .build();
      try (Connection connection =
          Connection.builder().endpoints(server.endpoint()).tls(tls).build()) {
        new EtcdMetrics(connection).bindTo(registry);
        assertThat(secondsLeft()).isNegative();

        CertificateFiles renewed = certificates.client("shop");
        Files.copy(renewed.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(renewed.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
        Polling.await("the reload", ofSeconds(30), () -> log.text().contains("reloaded"));

        Instant end = connection.clientCertificate().orElseThrow().notAfter();
        assertThat(log.text())
            .containsOnlyOnce(
                "the TLS files were reloaded; trusted certificates: 1; the client certificate \"CN=shop\" is valid until "
                    + end);
        double atMost = Duration.between(Instant.now(), end).toSeconds() + 1.0;
        assertThat(secondsLeft()).isPositive().isBetween(atMost - 60, atMost);

        connection.replaceTls(Tls.builder().trust(certificates.ca()).build());

        assertThat(log.text()).containsOnlyOnce("the TLS settings were replaced");
        assertThat(secondsLeft()).isNaN();
      }
    }
  }
}
