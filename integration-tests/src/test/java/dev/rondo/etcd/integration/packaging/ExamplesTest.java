package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.integration.JavaProgram;
import dev.rondo.etcd.testing.CiOnly;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles all examples of the guide and the Javadoc, and runs them twice, in two processes at the
 * same time: what an example leaves behind must not stop the next one.
 */
@CiOnly
class ExamplesTest {
  @Test
  void allCanBeRunTwiceAndInTwoProcesses(@TempDir Path folder) throws Exception {
    List<DocumentedExample> examples = DocumentedExample.all();
    assertThat(examples).hasSizeGreaterThan(40);
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      DocumentedExample.compile(examples, folder, cluster.endpoints());

      List<CompletableFuture<JavaProgram.ProgramResult>> programs =
          Stream.of(1, 2)
              .map(i -> CompletableFuture.supplyAsync(() -> run(folder, cluster.endpoints())))
              .toList();

      assertThat(programs)
          .allSatisfy(
              program -> assertThat(program.join().code()).as(program.join().output()).isZero());
    }
  }

  private static JavaProgram.ProgramResult run(Path folder, List<String> endpoints) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                folder + File.pathSeparator + System.getProperty("java.class.path"),
                ExampleProgram.class.getPackageName() + ".Examples"));
    arguments.addAll(endpoints);
    try {
      return JavaProgram.run(arguments);
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
