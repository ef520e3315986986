package dev.rondo.etcd.integration.classpath;

import static dev.rondo.etcd.integration.classpath.SpringBootProject.NEWEST;
import static dev.rondo.etcd.integration.classpath.SpringBootProject.OLDEST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the Spring Cloud Gateway of the page about Spring Cloud, in front of real services. */
@FullRun.BeforeRelease
class SpringGatewayTest {
  private static final ManualPage PAGE =
      new ManualPage(Path.of("../docs/integrations/spring-cloud.md"));
  private static final Pattern STARTED = Pattern.compile("Netty started on port (\\d+)\\D");
  private static final String EDGE =
      """
      package shop;

      import org.springframework.boot.SpringApplication;
      import org.springframework.boot.autoconfigure.SpringBootApplication;
      import org.springframework.core.env.Environment;
      import org.springframework.web.bind.annotation.GetMapping;
      import org.springframework.web.bind.annotation.RestController;

      @SpringBootApplication
      @RestController
      public class Edge {
        private final Environment environment;

        Edge(Environment environment) { this.environment = environment; }

        @GetMapping("/sign") String sign() { return environment.getProperty("sign.text", "none"); }

        public static void main(String[] args) { SpringApplication.run(Edge.class, args); }
      }
      """;

  @TempDir private Path folder;
  @AutoClose private final CompanionCluster cluster = CompanionCluster.builder().start();
  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<HttpServer> services = new ArrayList<>();
  private final List<Process> gateways = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process gateway : gateways) {
      gateway.destroyForcibly().waitFor();
    }
    services.forEach(service -> service.stop(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, NEWEST})
  void theLocatorFollowsServicesThatComeAndGo(String boot) throws Exception {
    startService("orders");
    startService("billing");
    URI gateway = startGateway(boot);
    assertRoutesAreRight(gateway);
    assertThat(get(gateway, "/stock/x")).isEqualTo("404");

    ServiceRegistration<String> stock = startService("stock");
    await().until(() -> get(gateway, "/stock/x"), "stock got /x"::equals);
    stock.close();
    await().until(() -> get(gateway, "/stock/x"), "404"::equals);

    assertRoutesAreRight(gateway);
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, NEWEST})
  void routesStayRightWhenAnUnrelatedKeyChanges(String boot) throws Exception {
    startService("orders");
    startService("billing");
    URI gateway = startGateway(boot);
    assertRoutesAreRight(gateway);

    // Changes are applied in turn, so when the second one shows, the first has reached all beans.
    for (String text : List.of("open", "closed")) {
      etcd.kv().put("config/application/sign.text", text);
      await().until(() -> get(gateway, "/sign"), text::equals);
    }

    assertRoutesAreRight(gateway);
    startService("stock"); // the locator builds all its routes anew
    await().until(() -> get(gateway, "/stock/x"), "stock got /x"::equals);
    assertRoutesAreRight(gateway);
  }

  private void assertRoutesAreRight(URI gateway) throws Exception {
    assertThat(
            List.of(
                get(gateway, "/orders/x"),
                get(gateway, "/billing/x"),
                get(gateway, "/invoices/17"),
                get(gateway, "/unknown/x")))
        .containsExactly("orders got /x", "billing got /x", "billing got /invoices/17", "404");
  }

  /** Starts a service that answers with its name and the path, and registers it. */
  private ServiceRegistration<String> startService(String name) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = (name + " got " + exchange.getRequestURI()).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    services.add(server);
    String entry = "{\"Addr\":\"127.0.0.1:" + server.getAddress().getPort() + "\"}";
    var registration =
        etcd.coordination().registry("services/", Codec.utf8()).register(name, "one", entry);
    registration.awaitRegistered(ofSeconds(30));
    return registration;
  }

  private URI startGateway(String boot) throws Exception {
    String dependencies = SpringBootProject.withCloudOf(boot, PAGE.block("xml", "gateway"));
    var project =
        new SpringBootProject(folder, boot, dependencies)
            .configure(PAGE.block("properties", "locator"), cluster.endpoints().get(0))
            .compile("Edge", EDGE);
    gateways.add(
        project.start(
            "shop.Edge",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.config.import=etcd:"));
    JavaProgram.awaitStart()
        .untilAsserted(() -> assertThat(project.output()).content().contains("Started Edge"));
    Matcher started = STARTED.matcher(Files.readString(project.output()));
    assertThat(started.find()).isTrue();
    URI gateway = URI.create("http://127.0.0.1:" + started.group(1));
    await().until(() -> get(gateway, "/orders/x"), "orders got /x"::equals);
    return gateway;
  }

  /** Returns the body, or the status if that is not 200. */
  private String get(URI gateway, String path) throws IOException, InterruptedException {
    var response =
        http.send(
            HttpRequest.newBuilder(gateway.resolve(path)).build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() == 200 ? response.body() : "" + response.statusCode();
  }
}
