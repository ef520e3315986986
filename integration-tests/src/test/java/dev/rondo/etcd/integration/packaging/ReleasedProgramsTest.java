package dev.rondo.etcd.integration.packaging;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.integration.HelloProgram;
import dev.rondo.etcd.integration.classpath.KotlinProgram;
import dev.rondo.etcd.integration.classpath.MavenProject;
import dev.rondo.etcd.integration.program.ServerProcess;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the compatibility promise: the samples and examples of the {@link ReleasedCommit} compile
 * and run with today's code. The CI build compiles all Java code and runs the first programs that a
 * user writes. The regular long run runs the other programs, which take minutes together.
 */
@CiOnly
class ReleasedProgramsTest {
  /** What the pages about integrations need in addition to the Spring Boot example's libraries. */
  private static final String INTEGRATIONS =
      """
      <dependency><groupId>dev.rondo</groupId><artifactId>rondo-spring-boot-starter-test</artifactId></dependency>
      <dependency><groupId>dev.rondo</groupId><artifactId>rondo-testcontainers</artifactId></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId></dependency>
      <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-commons</artifactId></dependency>
      <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId></dependency>
      """;

  /** The class around the samples about integrations that are only methods or statements. */
  private static final String FRAGMENTS =
      """
      import dev.rondo.etcd.Etcd;
      import dev.rondo.etcd.api.Subscription;
      import dev.rondo.etcd.coordination.FencedLock;
      import dev.rondo.etcd.naming.*;
      import dev.rondo.etcd.spring.integration.*;
      import io.grpc.*;
      import java.util.UUID;
      import org.springframework.context.annotation.Bean;
      import org.springframework.context.event.EventListener;
      import org.springframework.integration.leader.DefaultCandidate;
      import org.springframework.integration.leader.event.OnGrantedEvent;

      class Fragments {
        void statements(Etcd etcd, Server server, String host) { %s }
        %s
      }
      """;

  @TempDir private static Path released;
  @TempDir private Path folder;

  @BeforeAll
  static void extract() throws IOException {
    ReleasedCommit.extractTo(released);
  }

  @Test
  void theSamplesOfTheGuideAndTheJavadocCompile() throws IOException {
    List<DocumentedPage> pages = SamplesTest.compiledPagesIn(released);
    assertThat(pages).flatMap(DocumentedPage::examples).hasSizeGreaterThan(60);

    DocumentedPage.compile(pages, folder, SamplesTest.ENDPOINTS);
  }

  @Test
  @FullRun.Heavy
  void theSamplesOfTheGuideAndTheJavadocRun() throws IOException {
    List<DocumentedPage> pages = SamplesTest.compiledPagesIn(released);
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      DocumentedPage.compile(pages, folder, cluster.endpoints());

      ProgramResult result = ExamplesTest.run(pages, folder, cluster);

      assertThat(result.code()).as(result.output()).isZero();
    }
  }

  @Test
  void theReadmeSampleRuns() throws Exception {
    ProgramResult result = ReadmeTest.runExample(page("README.md"), folder);

    assertThat(result.output().lines()).containsExactly("paid");
  }

  @ParameterizedTest(name = "program {index}")
  @MethodSource("gettingStartedPrograms")
  void theGettingStartedProgramsRun(String code) throws Exception {
    try (HelloProgram hello = new HelloProgram(code, folder)) {
      ProgramResult result = ReadmeTest.run(HelloProgram.SOURCE, folder);

      assertThat(result.output().lines()).containsExactly(HelloProgram.OUTPUT);
    }
  }

  static List<String> gettingStartedPrograms() {
    return page("docs/getting-started.md").blocks("java");
  }

  @ParameterizedTest(name = "program {index}")
  @MethodSource("jetcdPrograms")
  void theProgramsOfThePageAboutJetcdRun(String code) throws Exception {
    String source = Files.writeString(folder.resolve("Worker.java"), code).toString();
    String classPath = System.getProperty("java.class.path");
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      ProgramResult result =
          JavaProgram.run(List.of("-cp", classPath, source, cluster.endpoints().get(0)));

      assertThat(result.output()).contains("workers/a is here");
    }
  }

  static List<String> jetcdPrograms() {
    return page("docs/coming-from-jetcd.md").blocks("java");
  }

  @Test
  void theSamplesAboutIntegrationsCompile() throws Exception {
    ManualPage boot = integration("spring-boot.md");
    ManualPage containers = integration("testcontainers.md");
    String statements = integration("grpc.md").block("java", "register");
    String methods =
        boot.block("java", "@Bean")
            + String.join("", integration("spring-integration.md").blocks("java"));

    compile(
        libraries("spring-boot", INTEGRATIONS),
        List.of(
            saveClass(boot, "Shop"),
            saveClass(boot, "ShopTest"),
            saveClass(integration("spring-cloud.md"), "Orders"),
            saveClass(containers, "OrdersTest"),
            saveClass(containers, "OrdersFailoverTest"),
            Files.writeString(
                folder.resolve("Fragments.java"), FRAGMENTS.formatted(statements, methods))));
  }

  @Test
  @FullRun.Heavy
  void theSpringBootSampleRuns() throws Exception {
    ManualPage page = integration("spring-boot.md");
    String classPath = compile(libraries("spring-boot", ""), List.of(saveClass(page, "Shop")));
    Files.writeString(
        folder.resolve("application.properties"), page.block("properties", "keep-alive"));

    runUntil(
        "The sign says: open since",
        classPath,
        "shop.Shop --rondo.etcd.endpoints=ENDPOINT --spring.main.web-application-type=none");
  }

  @Test
  @FullRun.Heavy
  void theKotlinSampleRuns() throws Exception {
    String source = KotlinProgram.sourceOf(integration("kotlin.md"));

    KotlinProgram program =
        KotlinProgram.compile(folder, Files.writeString(folder.resolve("Shop.kt"), source));

    assertThat(program.run("ShopKt")).contains("shop/state has 4 bytes");
  }

  /** The examples include the samples of the recipes and of Spring Boot's configuration. */
  @ParameterizedTest
  @MethodSource("examples")
  void theExamplesCompile(String example) throws Exception {
    compileExample(example);
  }

  static List<String> examples() throws IOException {
    try (Stream<Path> all = Files.list(released.resolve("examples"))) {
      return all.filter(example -> Files.exists(example.resolve("pom.xml")))
          .map(example -> example.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest(name = "{1}")
  @FullRun.Heavy
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          quick-start;     QuickStart ENDPOINT;                  (?s)order 17 is paid.*shipped: true.*workers: 1
          failover;        failover.Failover;                    the end
          leader;          leader.Leader;                        work done so far
          observability;   observability.Observability;          etcd.client.calls put OK: 101,
          etcd-3.4;        etcd34.GentleRestart 1;               one heartbeat interval +\\| 1 +\\| 1 .
          recipes;         recipes.LiveConfiguration ENDPOINT;   working with Limits
          recipes;         recipes.ElectedJob ENDPOINT a;        a leads
          recipes;         recipes.Shards ENDPOINT a;            a owns .0, 1, 2, 3, 4, 5, 6, 7.
          recipes;         recipes.WorkQueue ENDPOINT a;         job first gives 9
          rolling-restart; restart.RollingRestart 1;             (?s)gRPC: \\d+ requests, 0 failed.*Spring: \\d+ requests, 0 failed
          spring-boot;     shop.ShopApplication --rondo.etcd.endpoints=ENDPOINT --server.address=127.0.0.1 --server.port=0; Started ShopApplication
          """)
  void theExamplesRun(String example, String command, String expected) throws Exception {
    runUntil(expected, compileExample(example), "dev.rondo.etcd.examples." + command);
  }

  @Test
  @FullRun.Heavy
  void thePythonExampleRuns() throws IOException {
    String python = OutsideProgram.PYTHON3.require();
    String script = released.resolve("examples/python/kill_the_leader.py").toString();
    try (ServerProcess server = ServerProcess.start("--members=3", "--console-port=0")) {
      String[] urlAndToken = server.banner("console").split("/#token=", 2);

      String output =
          Command.run("env", "no_proxy=*", python, script, urlAndToken[0], urlAndToken[1]);

      assertThat(output).startsWith("the order survived");
    }
  }

  /**
   * Runs a program until its output contains a match of a regular expression.
   *
   * @param command the main class and its arguments, in which ENDPOINT stands for a new cluster
   */
  private void runUntil(String expected, String classPath, String command) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("jobs/waiting/first", "3"); // for the work queue
      List<String> arguments = new ArrayList<>(List.of("-cp", classPath));
      arguments.addAll(
          List.of(command.replace("ENDPOINT", cluster.endpoints().get(0)).split(" ", -1)));
      Path output = folder.resolve("output");
      Process program =
          JavaProgram.prepare(arguments)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      Pattern pattern = Pattern.compile(expected);
      try {
        await()
            .atMost(Duration.ofMinutes(5))
            .until(() -> !program.isAlive() || pattern.matcher(Files.readString(output)).find());
      } finally {
        program.descendants().forEach(ProcessHandle::destroyForcibly);
        program.destroyForcibly().waitFor();
        System.out.println(Files.readString(output));
      }
      assertThat(output).content().containsPattern(pattern);
    }
  }

  /** Compiles a released example, and returns the class path on which it runs. */
  private String compileExample(String example) throws Exception {
    List<Path> sources = new ArrayList<>(sourcesOf(example));
    if (example.equals("etcd-3.4")) {
      sources.addAll(sourcesOf("failover"));
    }
    Path resources = released.resolve("examples/" + example + "/src/main/resources");
    return compile(libraries(example, ""), sources) + File.pathSeparator + resources;
  }

  private static List<Path> sourcesOf(String example) throws IOException {
    return DocumentedPage.files(released.resolve("examples/" + example + "/src/main"), ".java");
  }

  /**
   * Returns the class path of today's version of an example, without the classes of any example.
   *
   * @param more further {@code <dependency>} elements
   */
  private static String libraries(String example, String more) throws Exception {
    String pom =
        Files.readString(Path.of("../examples", example, "pom.xml"))
            .replaceAll(
                "(?s)<dependency>((?!</dependency>).)*(<scope>test|rondo-example-).*?</dependency>",
                "")
            .replaceFirst("(?m)^  </dependencies>", more + "</dependencies>");
    return MavenProject.classPathOf(pom).stream()
        .map(File::toString)
        .collect(joining(File.pathSeparator));
  }

  /** Compiles source files, and returns the class path on which they run. */
  private String compile(String libraries, List<Path> sources) {
    boolean isModule = sources.stream().anyMatch(source -> source.endsWith("module-info.java"));
    List<String> arguments =
        new ArrayList<>(List.of("-parameters", "-proc:none", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-d", folder.toString(), isModule ? "-p" : "-cp", libraries));
    sources.forEach(source -> arguments.add(source.toString()));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));

    assertThat(code).as(errors.toString(Charset.defaultCharset())).isZero();
    return folder + File.pathSeparator + libraries;
  }

  private Path saveClass(ManualPage page, String name) throws IOException {
    return Files.writeString(
        folder.resolve(name + ".java"), page.block("java", "class " + name + " "));
  }

  private static ManualPage integration(String name) {
    return page("docs/integrations/" + name);
  }

  private static ManualPage page(String path) {
    return new ManualPage(released.resolve(path));
  }
}
