package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.integration.HelloProgram;
import dev.rondo.etcd.integration.ProjectVersion;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the programs and dependencies of the README and Getting started work as they stand.
 */
@CiOnly
class ReadmeTest {
  private static final ManualPage README = new ManualPage(Path.of("../README.md"));
  private static final ManualPage START = new ManualPage(Path.of("../docs/getting-started.md"));
  private static final ManualPage PRODUCTION = new ManualPage(Path.of("../docs/production.md"));
  private static final Pattern LOCAL_URL = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

  @ParameterizedTest(name = "getting-started.md, program {index}")
  @MethodSource("programs")
  void theGettingStartedProgramPrintsOnlyItsExpectedOutput(String code, @TempDir Path folder)
      throws Exception {
    try (HelloProgram hello = new HelloProgram(code, folder)) {
      ProgramResult result = run(HelloProgram.SOURCE, folder);

      assertThat(result.output().lines())
          .as("the output of %s", START)
          .containsExactly(HelloProgram.OUTPUT);
      assertThat(result.code()).isZero();
    }
  }

  static List<String> programs() {
    return START.blocks("java");
  }

  @Test
  void theExampleOfTheReadmeReadsWhatItHasWritten(@TempDir Path folder) throws Exception {
    ProgramResult result = runExample(README, folder);

    assertThat(result.output().lines()).as("the output of %s", README).containsExactly("paid");
    assertThat(result.code()).isZero();
  }

  static ProgramResult runExample(ManualPage readme, Path folder) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      Iterator<String> endpoints = cluster.endpoints().iterator();
      String example =
          LOCAL_URL
              .matcher(readme.block("java", "Etcd.builder()"))
              .replaceAll(url -> endpoints.next());
      assertThat(endpoints).isExhausted();
      Files.writeString(
          folder.resolve("Example.java"),
          "%s class Example { public static void main(String[] arguments) { %s } }"
              .formatted(readme.block("java", "import "), example));
      return run("Example.java", folder);
    }
  }

  /** Runs a source file with the jars of the README's demo, which has the same dependencies. */
  static ProgramResult run(String sourceFile, Path folder) throws Exception {
    String jars = QuickStartJvm.modules().toAbsolutePath() + "/*";
    return JavaProgram.run(
        JavaProgram.LIMIT,
        List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", folder.toString()),
        List.of("--enable-native-access=ALL-UNNAMED", "-cp", jars, sourceFile));
  }

  @Test
  void theReadmeHasTheDependencyOfGettingStarted() {
    assertThat(mavenDependencies(README)).containsExactly(mavenDependencies(START).get(0));
  }

  @Test
  void theDependenciesForMavenHaveTheVersionsOfThisBuild() throws IOException {
    assertThat(Stream.of(START, PRODUCTION).flatMap(page -> mavenDependencies(page).stream()))
        .isEqualTo(dependencies());
  }

  @Test
  void theDependenciesForGradleHaveTheVersionsOfThisBuild() throws IOException {
    assertThat(
            find(START.text() + PRODUCTION.text(), "(?:implementation|runtimeOnly)\\(\"(.*)\"\\)"))
        .isEqualTo(dependencies());
  }

  private static List<String> mavenDependencies(ManualPage page) {
    return find(page.text(), "(?s)<dependency>(.*?)(?:<scope>|</dependency>)").stream()
        .map(elements -> String.join(":", find(elements, ">(.+)</")))
        .toList();
  }

  private static List<String> dependencies() throws IOException {
    return List.of(
        "dev.rondo:rondo-client:" + versionForUsers(),
        "org.slf4j:slf4j-simple:" + property("slf4j.version"),
        "io.netty:netty-transport-native-epoll:" + property("netty.version") + ":linux-x86_64");
  }

  /** Returns the version of the last release, or that of this build while there is none. */
  private static String versionForUsers() {
    String named = find(README.text(), "<version>(.*)</version>").get(0);
    return named.endsWith("-SNAPSHOT") ? ProjectVersion.VALUE : named;
  }

  private static String property(String name) throws IOException {
    return find(Files.readString(Path.of("../packaging/parent/pom.xml")), "<" + name + ">(.*?)<")
        .get(0);
  }

  private static List<String> find(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
