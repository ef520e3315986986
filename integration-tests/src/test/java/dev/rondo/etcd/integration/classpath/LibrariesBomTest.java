package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps {@code rondo-libraries-bom} at the versions that Rondo is built with. */
class LibrariesBomTest {
  @ParameterizedTest
  @ValueSource(strings = {"grpc", "netty", "protobuf", "failsafe", "guava", "pcollections"})
  void libraryVersionsMatchTheParentPom(String library) throws IOException {
    String parent = version(library, Files.readString(Path.of("../packaging/parent/pom.xml")));

    assertThat(version(library, Files.readString(Path.of("../packaging/libraries-bom/pom.xml"))))
        .isEqualTo(parent.replace("-android", "-jre"));
  }

  @Test
  @FullRun.BeforeRelease
  void theBomChangesNoVersionsInAnApplicationWithoutOtherLibraries() throws Exception {
    MavenProject project = MavenProject.of(List.of());

    List<String> without = names(project.withoutBom());

    assertThat(names(project.overRondo())).containsExactlyInAnyOrderElementsOf(without);
  }

  private static List<String> names(MavenProject project) throws Exception {
    return project.classPath().stream()
        .map(File::getName)
        .map(name -> name.replace("-android", "-jre"))
        .toList();
  }

  /** Returns the first value of the property for the version of {@code library}. */
  static String version(String library, String pom) {
    return Pattern.compile("<" + library + "\\.version>(.+?)<")
        .matcher(pom)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
