package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.cluster.auth.AuthClient;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class SecureClusterTest {
  private static final String BUNDLE = "spring.ssl.bundle.pem.etcd.";

  @TempDir private Path folder;

  @Test
  void theImportNeedsAccessOnlyToItsFoldersAndRecoversWhenARoleIsGrantedAgain(CapturedOutput log)
      throws IOException {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd root = Etcd.builder().endpoints(cluster.endpoints()).user("root", "root").build()) {
      enableLogins(root.auth());
      Path password = Files.writeString(folder.resolve("password"), "secret\n");
      var application =
          Shop.importing(
              cluster.endpoints(),
              "rondo.etcd.username=shop",
              "rondo.etcd.password-file=" + password);

      try (Shop shop = Shop.start(application.sources(WithHealth.class))) {
        assertThat(shop.context().getBean(HealthIndicator.class).health().getStatus())
            .isEqualTo(Status.UP);
        root.auth().revokeRole("shop", "shop");
        root.kv().put("config/shop/limits.max", "5");
        await()
            .untilAsserted(() -> assertThat(log).contains("until etcd can be read", "permission"));
        assertThat(shop.limits().max()).isEqualTo(10);

        root.auth().grantRole("shop", "shop");
        shop.awaitMax(5);
      }
      assertThat(
              Shop.failureOf(
                  Shop.importing(
                      cluster.endpoints(),
                      "rondo.etcd.username=shop",
                      "rondo.etcd.password=wrong-secret")))
          .contains("password")
          .doesNotContain("secret");
    }
  }

  @Test
  void debugLogsContainNoCredentialsUnlessTheFrameLoggerIsEnabledExplicitly(CapturedOutput log) {
    String frames = "io.grpc.netty.NettyClientHandler";
    String password = HexFormat.of().formatHex("secret".getBytes(StandardCharsets.UTF_8));
    // Not the companion, whose server would write the credentials into the same log.
    try (EtcdCluster real =
            EtcdBackend.processes().get(0).cluster().flag("--bcrypt-cost=4").start();
        Etcd root = Etcd.builder().endpoints(real.endpoints()).user("root", "root").build()) {
      enableLogins(root.auth());

      logIn(real, "io.grpc");
      assertThat(log).doesNotContain(password, "token: ");

      logIn(real, frames);
      assertThat(log).contains(password, "token: ");
    }
  }

  private static void logIn(EtcdCluster real, String debugLogger) {
    var application =
        Shop.on(
            real.endpoints(),
            "rondo.etcd.username=shop",
            "rondo.etcd.password=secret",
            "logging.level." + debugLogger + "=debug");
    try (Shop shop = Shop.start(application)) {
      assertThat(shop.etcd().kv().get("config/shop/limits.max")).isEmpty();
    } finally {
      LoggingSystem.get(Shop.class.getClassLoader()).setLogLevel(debugLogger, null);
    }
  }

  private static void enableLogins(AuthClient auth) {
    Map.of("root", "root", "shop", "secret")
        .forEach(
            (user, password) -> {
              auth.addUser(user, password);
              auth.addRole(user);
              auth.grantRole(user, user);
            });
    for (String prefix : List.of("application/", "application,", "shop/", "shop,")) {
      auth.grantPermission("shop", Permission.read(KeyRange.prefix("config/" + prefix)));
    }
    auth.enable();
  }

  @Test
  void theConfigImportUsesTheSslBundle() {
    try (Certificates certificates = Certificates.create();
        CompanionCluster cluster = startWithTls(certificates)) {
      try (Shop writer =
          Shop.start(withBundle(cluster, certificates.ca(), certificates.client()))) {
        writer.etcd().kv().put("config/shop/limits.max", "5");
      }

      try (Shop shop =
          Shop.start(
              withBundle(cluster, certificates.ca(), certificates.client())
                  .properties(Shop.IMPORT))) {
        assertThat(shop.limits().max()).isEqualTo(5);
      }
      assertThat(
              Shop.failureOf(
                  withBundle(cluster, certificates.ca(), certificates.client())
                      .properties(BUNDLE + "options.enabled-protocols=TLSv1.3")))
          .contains("a bundle with options");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "optional:etcd:"})
  void reloadsTheSslBundleFilesToReplaceAnExpiredCertificate(String imported) throws IOException {
    var files = new CertificateFiles(folder.resolve("client.pem"), folder.resolve("client.key"));
    try (Certificates certificates = Certificates.create();
        CompanionCluster cluster = startWithTls(certificates)) {
      copy(certificates.expiredClient(), files);
      try (Shop shop =
          Shop.start(
              withBundle(cluster, certificates.ca(), files)
                  .properties("spring.config.import=" + imported, "rondo.etcd.calls.timeout=1s"))) {
        assertThatThrownBy(() -> shop.etcd().kv().get("orders/17"))
            .isInstanceOf(EtcdException.class);

        copy(certificates.client(), files);

        await()
            .ignoreExceptionsInstanceOf(EtcdException.class)
            .until(() -> shop.etcd().kv().get("orders/17").isEmpty());
      }
    }
  }

  private static CompanionCluster startWithTls(Certificates certificates) {
    CertificateFiles own = certificates.member(0);
    return CompanionCluster.builder()
        .tls(
            CompanionTls.builder()
                .identity(own.certificate(), own.key())
                .clientCa(certificates.ca())
                .build())
        .start();
  }

  private static SpringApplicationBuilder withBundle(
      CompanionCluster cluster, Path ca, CertificateFiles client) {
    return Shop.on(
        cluster.endpoints(),
        "rondo.etcd.ssl.bundle=etcd",
        "spring.ssl.bundle.watch.file.quiet-period=100ms",
        BUNDLE + "reload-on-update=true",
        BUNDLE + "keystore.verify-keys=true",
        BUNDLE + "truststore.certificate=" + ca,
        BUNDLE + "keystore.certificate=" + client.certificate(),
        BUNDLE + "keystore.private-key=" + client.key());
  }

  private static void copy(CertificateFiles from, CertificateFiles to) throws IOException {
    Files.write(to.certificate(), Files.readAllBytes(from.certificate()));
    Files.write(to.key(), Files.readAllBytes(from.key()));
  }

  @ImportAutoConfiguration(EtcdHealthAutoConfiguration.class)
  static class WithHealth {}
}
