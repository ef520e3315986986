package dev.rondo.etcd.integration.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Javadoc of all released modules, as the README says. */
@FullRun.BeforeRelease
class JavadocTest {
  @Test
  void documentsExactlyThePublicPackages(@TempDir Path folder) throws Exception {
    Terminal.inCloneAt(folder).run("mvn -Pjavadoc");

    assertThat(Files.readAllLines(folder.resolve("target/reports/apidocs/element-list")))
        .containsExactlyInAnyOrderElementsOf(
            PublicPackages.of(folder).stream()
                .filter(name -> !name.startsWith("io.etcd.jetcd.api")) // generated messages
                .toList());
  }
}
