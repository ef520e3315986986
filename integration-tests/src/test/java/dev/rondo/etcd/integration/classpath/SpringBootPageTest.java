package dev.rondo.etcd.integration.classpath;

import static dev.rondo.etcd.integration.classpath.SpringBootProject.NEWEST;
import static dev.rondo.etcd.integration.classpath.SpringBootProject.OLDEST;
import static dev.rondo.etcd.integration.classpath.SpringBootProject.PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes projects of nothing but the snippets of the pages about Spring Boot, and runs them. */
@FullRun.BeforeRelease
class SpringBootPageTest {
  private static final String MORE_FOR_TESTS =
      """
      <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId></dependency>
      <!-- As for a database: it must not need rondo-testcontainers. -->
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-testcontainers</artifactId></dependency>
      """;
  private static final String DEVTOOLS =
      "<dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-devtools</artifactId></dependency>";

  @TempDir private Path folder;
  private final HttpClient http = HttpClient.newHttpClient();

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, NEWEST})
  void theSampleApplicationPutsAKeyAndSeesItsUpdates(String boot) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      SpringBootProject project = build(PAGE, boot, "", cluster.endpoints().get(0), "Shop");
      Path output = project.output();
      assertThat(project.classPath())
          .doesNotContain(
              "actuator", "micrometer-core", "validation", "spring-cloud", "testcontainers");

      Process shop = project.start("shop.Shop");
      try {
        JavaProgram.awaitStart()
            .untilAsserted(
                () ->
                    assertThat(output).content().contains("v" + boot, "The sign says: open since"));
        etcd.kv().put("config/application/sign.text", "closed");
        await().untilAsserted(() -> assertThat(output).content().contains("The sign says: closed"));
      } finally {
        shop.destroyForcibly().waitFor();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, NEWEST})
  void theSampleApplicationsTestPasses(String boot) throws Exception {
    SpringBootProject project =
        build(
            PAGE,
            boot,
            PAGE.block("xml", "starter-test") + MORE_FOR_TESTS,
            "replaced.invalid",
            "Shop",
            "ShopTest");

    ProgramResult result =
        JavaProgram.run(
            List.of(
                "-cp",
                project.classPath(),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--select-class=shop.ShopTest"));

    assertThat(result.output()).contains(" 1 tests successful");
    // Logback says this of any thread that logs while Spring Boot is configuring it.
    assertThat(result.output().lines().filter(line -> !line.contains("No appenders present")))
        .noneMatch(line -> line.contains("ratis"));
  }

  /** The tests of the starter have the oldest Spring Cloud. */
  @Test
  void theSampleDiscoversItselfAndDeregistersOnShutdownWithTheNewestSpringCloud() throws Exception {
    var page = new ManualPage(PAGE.file().resolveSibling("spring-cloud.md"));
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        Group orders = etcd.coordination().group("services/orders")) {
      SpringBootProject project =
          build(
              page,
              NEWEST,
              page.block("xml", "loadbalancer"),
              cluster.endpoints().get(0),
              "Orders");
      Process shop =
          project.start(
              "shop.Orders",
              "--server.address=127.0.0.1",
              "--server.port=0",
              "--rondo.etcd.registry.drain-time=1m");
      try {
        JavaProgram.awaitStart()
            .untilAsserted(
                () ->
                    assertThat(orders.members()).as(Files.readString(project.output())).hasSize(1));
        URI base = URI.create("http://" + orders.members().keySet().iterator().next());
        await().until(() -> get(base.resolve("/relay")).equals("open"));

        shop.destroy();

        await().until(() -> get(base.resolve("/relay")).contains("Internal Server Error"));
        assertThat(get(base.resolve("/state"))).isEqualTo("open");
      } finally {
        shop.destroyForcibly().waitFor();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, NEWEST})
  void drainsOnShutdownButNotOnADevtoolsRestart(String boot) throws Exception {
    var page = new ManualPage(PAGE.file().resolveSibling("spring-cloud.md"));
    String dependencies =
        SpringBootProject.withCloudOf(boot, page.block("xml", "loadbalancer")) + DEVTOOLS;
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      String endpoint = cluster.endpoints().get(0);
      SpringBootProject project = build(page, boot, dependencies, endpoint, "Orders");
      Process shop =
          project.start(
              "shop.Orders",
              "--server.address=127.0.0.1",
              "--server.port=0",
              "--spring.devtools.livereload.enabled=false",
              "--rondo.etcd.registry.drain-time=1h");
      try {
        awaitOutput(project, "is REGISTERED");

        project.configure(page.block("properties", "localhost:2379") + "changed=yes", endpoint);

        awaitOutput(
            project, "is REGISTERED", "Restarting due to", "Started Orders", "is REGISTERED");
        assertThat(project.output()).content().doesNotContain("serving for another");
        shop.destroy();
        awaitOutput(project, "serving for another");
      } finally {
        shop.destroyForcibly().waitFor();
      }
    }
  }

  private static void awaitOutput(SpringBootProject project, String... parts) {
    JavaProgram.awaitStart()
        .untilAsserted(() -> assertThat(project.output()).content().containsSubsequence(parts));
  }

  private String get(URI uri) throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private SpringBootProject build(
      ManualPage page, String boot, String dependencies, String endpoint, String... names)
      throws Exception {
    return new SpringBootProject(folder, boot, dependencies)
        .configure(page.block("properties", "localhost:2379"), endpoint)
        .compile(page, names);
  }
}
