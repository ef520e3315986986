package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.integration.classpath.war.PlainWebApplication;
import dev.rondo.etcd.integration.classpath.war.TomcatProgram;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import jakarta.annotation.Resource;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Redeploys WARs in Tomcat, as {@code docs/guide/shutdown.md} describes it. */
@Timeout(900)
class WarTest {
  private static final int REDEPLOYMENTS = 10;
  private static final String NO_LEAK = TomcatProgram.REACHABLE + "[]";
  private static final String FLAG = "-Dio.netty.jfr.enabled=false";

  private static final String WEB =
      """
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-webmvc</artifactId>
      </dependency>
      """;

  private static final String CLOUD =
      """
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-starter-loadbalancer</artifactId>
        <version>5.1.0</version>
      </dependency>
      """;

  private static final String SHOP =
      """
      package shop;

      import dev.rondo.etcd.Etcd;
      import org.springframework.boot.autoconfigure.SpringBootApplication;
      import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
      import org.springframework.web.bind.annotation.GetMapping;
      import org.springframework.web.bind.annotation.RestController;

      @RestController
      @SpringBootApplication
      public class Shop extends SpringBootServletInitializer {
        @org.springframework.beans.factory.annotation.Autowired Etcd etcd;

        @org.springframework.beans.factory.annotation.Value("${state:unset}")
        String state;

        @jakarta.annotation.PostConstruct
        void open() {
          etcd.kv().put("orders/17", "paid");
        }

        @GetMapping("/")
        String order() {
          return etcd.kv().get("orders/17").orElseThrow().value().utf8() + " " + state;
        }
      }
      """;

  @AutoClose private static final CompanionCluster CLUSTER = CompanionCluster.builder().start();

  @TempDir private Path folder;

  @Test
  void aPlainWarLeaksNoClassLoader() throws Exception {
    Path war = plainWar(HostApplication.NOTHING_ELSE, "rondo-client");

    assertNoLeak(war, Lengths.of(1, REDEPLOYMENTS), "paid");
  }

  @ParameterizedTest(name = "{0}, {1}")
  @CsvSource({"OLDEST, rondo-client", "NEWEST, rondo-client", "NOTHING_ELSE, rondo-client-shaded"})
  @FullRun.BeforeRelease
  void aPlainWarWithTlsLeaksNoClassLoader(HostApplication host, String client) throws Exception {
    try (Certificates certificates = Certificates.create();
        EtcdCluster secure = EtcdBackend.companion().cluster().tls(certificates).start()) {
      assertNoLeak(
          plainWar(host, client),
          REDEPLOYMENTS,
          "paid",
          "-Dshop.endpoint=" + secure.endpoints().get(0),
          "-Dshop.ca=" + certificates.ca());
    }
  }

  @Test
  void warnsOnceAndKeepsTheThreadLocalsOfAnApplicationThatHasUsedNettyFirst() throws Exception {
    Path war = plainWar(HostApplication.NOTHING_ELSE, "rondo-client");

    String output = redeploy(war, 0, "paid", "-Dshop.usesNetty=true");

    assertThat(output).containsOnlyOnce(FLAG);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @CsvSource({"NEWEST, " + FLAG, "OLDEST, -Dshop.needsNoFlag"})
  @FullRun.BeforeRelease
  void anApplicationThatHasUsedNettyFirstLeaksNothingWithTheFlagOrAnOldNetty(
      HostApplication host, String flag) throws Exception {
    Path war = plainWar(host, "rondo-client");

    assertNoLeak(war, REDEPLOYMENTS, "paid", "-Dshop.usesNetty=true", flag);
  }

  @ParameterizedTest(name = "Spring Boot {0}, import: {1}, Spring Cloud: {2}")
  @CsvSource({
    SpringBootProject.OLDEST + ", false, false",
    SpringBootProject.OLDEST + ", true, true",
    SpringBootProject.NEWEST + ", true, false",
    SpringBootProject.NEWEST + ", true, true"
  })
  @FullRun.BeforeRelease
  void aWarWithTheStarterLeaksNoClassLoader(String boot, boolean imports, boolean hasCloud)
      throws Exception {
    try (Etcd etcd = Etcd.builder().endpoints(CLUSTER.endpoints()).build()) {
      etcd.kv().put("config/application/state", "imported");
    }
    String properties =
        """
        rondo.etcd.endpoints=localhost:2379
        rondo.etcd.registry.host=127.0.0.1
        rondo.etcd.registry.port=8080
        rondo.etcd.registry.drain-time=0s
        spring.application.name=shop
        """
            + (imports ? "spring.config.import=etcd:" : "");
    String cloud = hasCloud ? SpringBootProject.withCloudOf(boot, CLOUD) : "";
    var project =
        new SpringBootProject(folder, boot, WEB + cloud)
            .configure(properties, CLUSTER.endpoints().get(0))
            .compile("Shop", SHOP);
    List<File> libraries =
        Splitter.on(File.pathSeparator)
            .splitToStream(project.classPath())
            .map(File::new)
            .filter(file -> file.isFile() && !file.getName().startsWith("tomcat-embed"))
            .toList();

    String output =
        assertNoLeak(war(libraries), REDEPLOYMENTS, imports ? "paid imported" : "paid unset");

    assertThat(output.contains("is REGISTERED")).as(output).isEqualTo(hasCloud);
  }

  private Path plainWar(HostApplication host, String client) throws Exception {
    Path directory = Path.of(PlainWebApplication.class.getPackageName().replace('.', '/'));
    Path classes = Files.createDirectories(folder.resolve("classes").resolve(directory));
    String name = PlainWebApplication.class.getSimpleName();
    try (var files =
        Files.newDirectoryStream(
            Path.of(ClassPathTest.programs()).resolve(directory), name + "*")) {
      for (Path file : files) {
        Files.copy(file, classes.resolve(file.getFileName()));
      }
    }
    try (ClassPaths classPaths = new ClassPaths()) {
      List<File> libraries = classPaths.of(host, List.of(client), Resolution.MAVEN_LAST);
      libraries.addAll(classPaths.of("org.slf4j:slf4j-simple:" + slf4jVersion(libraries)));
      return war(libraries.stream().distinct().toList());
    }
  }

  private static String slf4jVersion(List<File> libraries) {
    return libraries.stream()
        .filter(library -> library.getName().startsWith("slf4j-api"))
        .map(library -> library.getParentFile().getName())
        .findAny()
        .orElseThrow();
  }

  /** Packs {@code libraries} and the directory {@code classes} into a WAR. */
  private Path war(List<File> libraries) throws IOException {
    Path content = folder.resolve("content");
    Path lib = Files.createDirectories(content.resolve("WEB-INF/lib"));
    Files.move(folder.resolve("classes"), lib.resolveSibling("classes"));
    for (File library : libraries) {
      Files.copy(library.toPath(), lib.resolve(library.getName()));
    }
    Path war = folder.resolve("shop.war");
    ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
    assertThat(jar.run(System.out, System.err, "-c0f", war + "", "-C", content + "", ".")).isZero();
    return war;
  }

  private String assertNoLeak(Path war, int redeployments, String response, String... options)
      throws Exception {
    String output = redeploy(war, redeployments, response, options);

    assertThat(output).contains(NO_LEAK).doesNotContain(FLAG);
    return output;
  }

  /** Runs Tomcat, checks the response of each deployment, and returns the server's output. */
  private String redeploy(Path war, int redeployments, String response, String... options)
      throws Exception {
    List<File> server =
        Stream.of(Tomcat.class, Resource.class, TomcatProgram.class)
            .map(type -> JavaProgram.locationOf(type).toFile())
            .toList();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-cp",
                ClassPathTest.join(server),
                "-XX:+UseSerialGC",
                // clears soft references, as a JVM does when memory is short
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                // as in Tomcat's start script: a log for each application, and reports of leaks
                "-Djava.util.logging.manager=org.apache.juli.ClassLoaderLogManager",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
                "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
                "-Dtomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar,test-classes",
                "-Dshop.endpoint=" + CLUSTER.endpoints().get(0)));
    arguments.addAll(List.of(options));
    arguments.addAll(
        List.of(TomcatProgram.class.getName(), war + "", folder + "/tomcat", redeployments + ""));

    String output = JavaProgram.run(Duration.ofMinutes(10), List.of(), arguments).output();

    assertThat(output.lines().filter((TomcatProgram.RESPONSE + response)::equals))
        .as(output)
        .hasSize(redeployments + 1);
    return output;
  }
}
