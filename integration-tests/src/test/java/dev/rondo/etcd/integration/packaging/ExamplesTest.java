package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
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
 * Runs the examples of the manual and the Javadoc twice, in two processes at the same time: what an
 * example leaves behind must not stop the next one.
 */
@FullRun.BeforeRelease
class ExamplesTest {
  @Test
  void allCanBeRunTwiceAndInTwoProcesses(@TempDir Path folder) throws Exception {
    List<DocumentedPage> pages = SamplesTest.compiledPages();
    assertThat(pages).flatMap(DocumentedPage::examples).hasSizeGreaterThan(60);
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      DocumentedPage.compile(pages, folder, cluster.endpoints());

      List<CompletableFuture<ProgramResult>> programs =
          Stream.of(1, 2)
              .map(i -> CompletableFuture.supplyAsync(() -> run(pages, folder, cluster)))
              .toList();

      assertThat(programs)
          .allSatisfy(
              program -> assertThat(program.join().code()).as(program.join().output()).isZero());
    }
  }

  static ProgramResult run(List<DocumentedPage> pages, Path folder, CompanionCluster cluster) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                folder + File.pathSeparator + System.getProperty("java.class.path"),
                ExampleProgram.class.getName(),
                String.join(",", cluster.endpoints())));
    pages.forEach(page -> arguments.add(page.className()));
    try {
      return JavaProgram.run(arguments);
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
