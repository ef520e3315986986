package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.integration.JavaProgram;
import dev.rondo.etcd.testing.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the program and the dependencies of the README work as they are copied. */
@CiOnly
class ReadmeTest {
  private static final Path README = Path.of("../README.md");
  private static final Path POM = Path.of("../parent/pom.xml");
  private static final String ENDPOINT = "localhost:2379";

  @Test
  void theProgramPrintsItsLineAndNothingElse(@TempDir Path folder) throws Exception {
    String program = String.join("\n", Snippet.firstOf(README));
    assertThat(program).containsOnlyOnce(ENDPOINT);

    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      String address = cluster.endpoints().get(0).replace("http://", "");
      Path source =
          Files.writeString(folder.resolve("Hello.java"), program.replace(ENDPOINT, address));
      String jars = QuickStartJvm.modules() + "/*"; // it has the same dependencies
      JavaProgram.ProgramResult result =
          JavaProgram.run(
              List.of("--enable-native-access=ALL-UNNAMED", "-cp", jars, source.toString()));

      assertThat(result.output().lines()).containsExactly("order 17 is paid");
      assertThat(result.code()).isZero();
    }
  }

  @Test
  void theDependenciesForMavenHaveTheVersionsOfThisBuild() throws IOException {
    assertThat(find(README, "(?s)<dependency>(.*?)(?:<scope>|</dependency>)"))
        .map(elements -> String.join(":", find(elements, ">(.+)</")))
        .isEqualTo(dependencies());
  }

  @Test
  void theDependenciesForGradleHaveTheVersionsOfThisBuild() throws IOException {
    assertThat(find(README, "(?:implementation|runtimeOnly)\\(\"(.*)\"\\)"))
        .isEqualTo(dependencies());
  }

  private static List<String> dependencies() throws IOException {
    return List.of(
        "dev.rondo:rondo-client:" + firstInPom("version"),
        "org.slf4j:slf4j-simple:" + firstInPom("slf4j.version"),
        "io.netty:netty-transport-native-epoll:" + firstInPom("netty.version") + ":linux-x86_64");
  }

  private static String firstInPom(String element) throws IOException {
    return find(POM, "<" + element + ">(.*?)<").get(0);
  }

  private static List<String> find(Path file, String regex) throws IOException {
    return find(Files.readString(file), regex);
  }

  private static List<String> find(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
