package dev.rondo.etcd.spring.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.etcd.spring.SharedStore;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests that no {@code rondo.etcd.*} property is misread or ignored in silence. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class PropertyCheckTest {
  private static final String UNKNOWN = "is not a property of the etcd starter";

  /** What Kubernetes injects for the Services rondo-etcd and rondo-etcd-client. */
  private static final Map<String, Object> SERVICE_LINKS =
      Map.of(
          "RONDO_ETCD_SERVICE_HOST", "192.0.2.1",
          "RONDO_ETCD_SERVICE_PORT", "2379",
          "RONDO_ETCD_SERVICE_PORT_GRPC_CLIENT", "2379",
          "RONDO_ETCD_PORT", "tcp://192.0.2.1:2379",
          "RONDO_ETCD_PORT_2379_TCP", "tcp://192.0.2.1:2379",
          "RONDO_ETCD_PORT_2379_TCP_ADDR", "192.0.2.1",
          "RONDO_ETCD_PORT_2379_TCP_PORT", "2379",
          "RONDO_ETCD_PORT_2379_TCP_PROTO", "tcp",
          "RONDO_ETCD_CLIENT_SERVICE_HOST", "192.0.2.2",
          "RONDO_ETCD_CLIENT_PORT", "tcp://192.0.2.2:2379");

  @RegisterExtension static final SharedStore store = new SharedStore();

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "calls.timeout, 30",
    "calls.timeout, 99",
    "health.timeout, 2",
    "liveness.threshold, 1",
    "registry.drain-time, 10",
    "registry.grace, 5",
    "locks.ttl, 10",
    "config.max-size, 2",
    "max-response-size, 512"
  })
  void rejectsASmallNumberWithoutAUnit(String name, String value) throws IOException {
    assertThat(Shop.failureOf(withFile("shop.yaml", "rondo.etcd." + name + ": " + value)))
        .contains("rondo.etcd." + name + " has no unit");
  }

  @Test
  void rejectsASmallNumberInAVariableOrAPlaceholderBeforeTheImportUsesIt() {
    var variables = Map.<String, Object>of("RONDO_ETCD_CALLS_TIMEOUT", "${LIMIT}", "LIMIT", "1");

    assertThat(Shop.failureOf(store.shop().environment(environmentWith(variables))))
        .contains("rondo.etcd.calls.timeout has no unit");
  }

  @ParameterizedTest
  @CsvSource({
    "exactly-once, calls.exactly-once",
    "exactlyOnce, calls.exactly-once",
    "calls.exactly.once, calls.exactly-once",
    "timeout, calls.timeout or rondo.etcd.health.timeout",
    "drain-time, registry.drain-time",
    "endpoint, endpoints",
    "endpoint[0], endpoints",
    "pasword, password",
    "calls.timeuot, calls.timeout",
    "lock.ttl, locks.ttl",
    "enable, enabled"
  })
  void rejectsANearMissInAFileAndSuggestsTheName(String name, String meant) throws IOException {
    assertThat(Shop.failureOf(withFile("shop.properties", "rondo.etcd." + name + "=hunter2")))
        .contains("shop.properties", UNKNOWN, "Did you mean rondo.etcd." + meant + "?")
        .doesNotContain("hunter2");
  }

  @Test
  void rejectsAPollIntervalFromAnySourceAndSaysWhatToDo() throws IOException {
    var variables = Map.<String, Object>of("RONDO_ETCD_CONFIG_POLL_INTERVAL", "5s");

    assertThat(
            List.of(
                Shop.failureOf(withFile("shop.yaml", "rondo.etcd.config.poll-interval: 5s")),
                Shop.failureOf(store.shop().properties("rondo.etcd.config.pollInterval=5s")),
                Shop.failureOf(store.shop().environment(environmentWith(variables)))))
        .allSatisfy(
            failure ->
                assertThat(failure)
                    .contains(UNKNOWN, "Remove the property", "rondo.etcd.liveness.heartbeat"));
  }

  @Test
  void rejectsANearMissBeforeTheImportFailsForItsOwnReason() throws IOException {
    var application =
        withFile(
            "shop.properties", "rondo.etcd.username=shop", "rondo.etcd.pasword=a", Shop.IMPORT);

    assertThat(Shop.failureOf(application)).contains("Did you mean rondo.etcd.password?");
  }

  @Test
  void rejectsANearMissInAFileThatAnAnnotationAdds() throws IOException {
    Path file = Files.writeString(folder.resolve("own.properties"), "rondo.etcd.batching=true");

    assertThat(Shop.failureOf(Shop.on(store.endpoints(), "own=" + file).sources(OwnFile.class)))
        .contains("Did you mean rondo.etcd.calls.batching?");
  }

  @PropertySource("file:${own}")
  static class OwnFile {}

  @ParameterizedTest
  @ValueSource(
      strings = {"namespace", "ssl.enabled", "host", "port", "prefix", "archive.endpoints"})
  void warnsOnceAboutAnotherNameWithoutItsValue(String name, CapturedOutput log)
      throws IOException {
    Shop.start(withFile("shop.properties", "rondo.etcd." + name + "=hunter2")).close();

    assertThat(log)
        .containsOnlyOnce(UNKNOWN)
        .contains("rondo.etcd." + name + " from ")
        .doesNotContain("hunter2", "Did you mean");
  }

  @Test
  void onlyWarnsAboutANearMissInAVariableOrInEtcd(CapturedOutput log) {
    store.put("shop/rondo.etcd.locks.tll", "hunter2");
    store.put("shop/application.yaml", "rondo.etcd.health.timeot: hunter2");
    var variables = Map.<String, Object>of("RONDO_ETCD_EXACTLY_ONCE", "hunter2");

    Shop.start(store.shop().environment(environmentWith(variables))).close();

    assertThat(log)
        .contains("rondo.etcd.locks.ttl?", "rondo.etcd.health.timeout?")
        .contains("RONDO_ETCD_EXACTLY_ONCE", "rondo.etcd.calls.exactly-once?")
        .doesNotContain("hunter2");
  }

  @Test
  void onlyWarnsAboutANearMissInADocumentFromAUrl(CapturedOutput log) throws IOException {
    byte[] document = "rondo.etcd.exactly-once=true".getBytes(UTF_8);
    var web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, document.length);
          if (exchange.getRequestMethod().equals("GET")) {
            exchange.getResponseBody().write(document);
          }
          exchange.close();
        });
    web.start();
    try {
      String url = "http://127.0.0.1:" + web.getAddress().getPort() + "/shop.properties";
      Shop.start(Shop.on(store.endpoints(), "spring.config.import=" + url)).close();
    } finally {
      web.stop(0);
    }

    assertThat(log).contains("Did you mean rondo.etcd.calls.exactly-once?");
  }

  @Test
  void acceptsWhatHasNoEffectInTheEnd() throws IOException {
    store.put("shop/rondo.etcd.locks.ttl", "30s");

    try (Shop shop =
        Shop.start(
            withFile(
                "shop.properties",
                "rondo.etcd.locks.ttl=30",
                "rondo.etcd.endpoint=${UNSET:}",
                Shop.IMPORT))) {
      assertThat(shop.context().getEnvironment().getProperty("rondo.etcd.locks.ttl"))
          .isEqualTo("30s");
    }
  }

  @Test
  void doesNotLogAPasswordThatATypoHasMadePartOfTheName(CapturedOutput log) {
    store.shop().run("--rondo.etcd.password:hunter2==").close();

    assertThat(log).contains("rondo.etcd.password:... from ").doesNotContain("hunter2");
  }

  @Test
  void acceptsEverySpellingOfAKnownNameWithoutAWarning(CapturedOutput log) throws IOException {
    var application =
        withFile(
            "shop.yaml",
            """
            rondo.etcd:
              enabled: true
              left-empty:
              calls: {timeout: 5000, exactlyOnce: false, wait_for_ready: true}
              health.timeout: 30ms
              config.shared-folders: [company, application]
              locks: {enabled: false, ttl: 10}
              registry:
                enabled: true
                drain-time: 0
                metadata: {zone: a, "[build/id]": b, team.name: c}
            """);
    var variables =
        Map.<String, Object>of(
            "RONDO_ETCD_MAXTXNOPS", "128",
            "RONDO_ETCD_USER_AGENT", "shop",
            "RONDO_ETCD_CONFIG_SHARED_FOLDERS_0", "company",
            "RONDO_ETCD_REGISTRY_METADATA_RACK", "7");

    Shop.start(application.environment(environmentWith(variables))).close();

    assertThat(log).doesNotContain(UNKNOWN);
  }

  @Test
  void checksNothingIfTheStarterIsOff() throws IOException {
    Path file = Files.writeString(folder.resolve("shop.properties"), "rondo.etcd.endpoint=a");

    try (var context =
        new SpringApplicationBuilder(AllFeatures.class)
            .properties("spring.config.additional-location=" + file.toUri())
            .run("--rondo.etcd.enabled=false")) {
      assertThat(context.isActive()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"[\"%s\",\"%s\"]", "[%s, %s]", "%s %s", "'%s,%s'"})
  void acceptsTheEndpointTextsOfTheBuilder(String format) {
    try (var one = store.newProxy();
        var two = store.newProxy();
        Shop shop =
            Shop.start(
                store.shop(
                    "rondo.etcd.endpoints="
                        + format.formatted(
                            "http://" + one.authority(), "http://" + two.authority())))) {
      assertThat(shop.etcd().connection().endpoints())
          .map(status -> status.endpoint().authority())
          .containsExactlyInAnyOrder(one.authority(), two.authority());
    }
  }

  /** Returns the property files of the Spring pages, and each property that a page sets inline. */
  static Stream<String> samplesOfTheManual() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
      var pages =
          files.filter(file -> file.toString().endsWith(".md")).map(ManualPage::new).toList();
      return pages.stream()
          .flatMap(
              page ->
                  Stream.concat(
                      page.blocks("properties").stream(),
                      Stream.of(page.text().split("`"))
                          .filter(code -> code.matches("rondo\\.etcd\\.[\\w.-]+=\\S+"))))
          .distinct();
    }
  }

  @ParameterizedTest
  @MethodSource("samplesOfTheManual")
  void eachSampleOfTheManualStartsBesideTheVariablesOfKubernetes(String sample, CapturedOutput log)
      throws IOException {
    try (Certificates certificates = Certificates.create()) {
      CertificateFiles client = certificates.client();
      Path file =
          Files.writeString(
              folder.resolve("sample.properties"),
              sample
                  .replace("/etc/etcd/ca.pem", certificates.ca().toString())
                  .replace("/etc/etcd/client.pem", client.certificate().toString())
                  .replace("/etc/etcd/client.key", client.key().toString()));
      var application =
          new SpringApplicationBuilder(AllFeatures.class)
              .environment(environmentWith(SERVICE_LINKS))
              .properties("spring.config.additional-location=" + file.toUri());

      application
          .run(
              "--rondo.etcd.endpoints=" + store.endpoints().get(0).replace("http://", ""),
              "--spring.main.keep-alive=false")
          .close();
    }

    assertThat(log).doesNotContain(UNKNOWN);
  }

  @EnableAutoConfiguration
  static class AllFeatures {}

  private SpringApplicationBuilder withFile(String name, String... lines) throws IOException {
    Path file = Files.writeString(folder.resolve(name), String.join("\n", lines));
    return Shop.on(store.endpoints(), "spring.config.additional-location=" + file.toUri());
  }

  private static StandardEnvironment environmentWith(Map<String, Object> variables) {
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    return environment;
  }
}
