package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compiles the examples of the manual with the imports of their pages, and those of the Javadoc.
 * Runs them twice, in two processes at the same time: what an example leaves behind must not stop
 * the next one. An example of the manual that cannot be run here must be part of another test.
 */
@FullRun.Programs
class ExamplesTest {
  private static final String PAGES = "dev.rondo.etcd.integration.packaging.DocumentedPage#manual";

  /** Has libraries that this module lacks. {@code ObservabilityTest} runs it. */
  private static final Path INSTRUMENTS =
      Path.of("../examples/observability/src/main/java")
          .resolve("dev/rondo/etcd/examples/observability/Instruments.java");

  /** The sources that run the examples that need a setup of their own. */
  private static final List<Path> RUN_ELSEWHERE =
      List.of(sourceOf(GuideTest.class), sourceOf(ConnectionGuideTest.class), INSTRUMENTS);

  @Test
  void allCanBeRunTwiceAndInTwoProcesses(@TempDir Path folder) throws Exception {
    String instruments = Files.readString(INSTRUMENTS);
    List<DocumentedPage> pages =
        DocumentedPage.all().stream()
            .map(page -> page.only(example -> !example.isPartOf(instruments)))
            .toList();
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

  @ParameterizedTest
  @MethodSource(PAGES)
  void anExampleThatIsNotRunHereIsPartOfCodeThatIsRunElsewhere(DocumentedPage page)
      throws IOException {
    DocumentedPage uncovered = page.only(each -> each.needsOwnSetup() || each.isMethod());
    for (Path path : RUN_ELSEWHERE) {
      String source = Files.readString(path);
      uncovered = uncovered.only(example -> !example.isPartOf(source));
    }

    assertThat(uncovered.examples()).as("examples in none of %s", RUN_ELSEWHERE).isEmpty();
  }

  @ParameterizedTest
  @MethodSource(PAGES)
  void aPageHasNoWildcardsAndNoUnusedImports(DocumentedPage page) {
    assertThat(page.imports())
        .doesNotHaveDuplicates()
        .noneMatch(line -> line.endsWith("*;"))
        .allMatch(line -> page.examples().stream().anyMatch(example -> example.uses(line)), "used");
  }

  @ParameterizedTest
  @MethodSource(PAGES)
  void anExampleThatIsNotCompiledHereHasTheImportsOfItsSource(DocumentedPage page)
      throws IOException {
    String source = Files.readString(INSTRUMENTS);
    DocumentedPage quoted = page.only(example -> example.isPartOf(source));
    DocumentedPage original =
        new DocumentedPage(page.name(), DocumentedPage.importsIn(source), quoted.examples());

    assertThat(quoted.imports()).hasSameElementsAs(original.only(example -> true).imports());
  }

  static Path sourceOf(Class<?> test) {
    return Path.of("src/test/java", test.getName().replace('.', '/') + ".java");
  }

  private static ProgramResult run(
      List<DocumentedPage> pages, Path folder, CompanionCluster cluster) {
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
