package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compiles the code samples of the manual with the imports of their pages, and the samples of the
 * Javadoc. {@link ExamplesTest} runs them. A sample that it cannot run must be part of another
 * test.
 */
@CiOnly
class SamplesTest {
  private static final String PAGES = "dev.rondo.etcd.integration.packaging.DocumentedPage#manual";
  private static final Path ROOT = Path.of("..");
  private static final Path GUIDE = ROOT.resolve("docs/guide");

  /** Has libraries that this module lacks. {@code ObservabilityTest} runs it. */
  private static final String INSTRUMENTS_FILE =
      "examples/observability/src/main/java/dev/rondo/etcd/examples/observability/Instruments.java";

  private static final Path INSTRUMENTS = ROOT.resolve(INSTRUMENTS_FILE);

  /** The sources that run the examples that need a setup of their own. */
  private static final List<Path> RUN_ELSEWHERE =
      List.of(sourceOf(GuideTest.class), sourceOf(ConnectionGuideTest.class), INSTRUMENTS);

  /** The tests that run the first sample of each page of the guide, and check its result. */
  private static final List<Class<?>> GUIDE_TESTS =
      List.of(GuideTest.class, ConnectionGuideTest.class, CoordinationGuideTest.class);

  /** The pages of the guide that have no Java sample. */
  private static final Set<String> WITHOUT_SAMPLE =
      Set.of("process-images.md", "troubleshooting.md");

  /** The samples are not run here, so nothing needs to listen at these endpoints. */
  static final List<String> ENDPOINTS =
      List.of("http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3");

  @ParameterizedTest
  @MethodSource("compiledPages")
  void theSamplesOfAPageCompile(DocumentedPage page, @TempDir Path folder) throws IOException {
    DocumentedPage.compile(List.of(page), folder, ENDPOINTS);

    assertThat(folder.resolve(page.className().replace('.', '/') + ".class")).exists();
  }

  static List<DocumentedPage> compiledPages() throws IOException {
    return compiledPagesIn(ROOT);
  }

  /** Returns the pages and the Javadoc, without the samples whose libraries this module lacks. */
  static List<DocumentedPage> compiledPagesIn(Path root) throws IOException {
    String instruments = Files.readString(root.resolve(INSTRUMENTS_FILE));
    return DocumentedPage.all(root).stream()
        .map(page -> page.only(example -> !example.isPartOf(instruments)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("guidePages")
  void theFirstSampleOfAGuidePageIsPartOfATest(ManualPage page) throws IOException {
    DocumentedExample first =
        page.blocks("java").stream()
            .map(code -> new DocumentedExample(page.toString(), code))
            .filter(example -> !example.isWholeFile())
            .findFirst()
            .orElseThrow(() -> new AssertionError(page + " has no sample"));
    List<String> sources = new ArrayList<>();
    for (Class<?> test : GUIDE_TESTS) {
      sources.add(Files.readString(sourceOf(test)));
    }

    assertThat(sources.stream().anyMatch(first::isPartOf))
        .as("whether the first sample of %s is part of one of %s", page, GUIDE_TESTS)
        .isTrue();
  }

  @Test
  void thePagesThatAreListedAsHavingNoSampleHaveNone() {
    assertThat(WITHOUT_SAMPLE)
        .filteredOn(name -> !new ManualPage(GUIDE.resolve(name)).blocks("java").isEmpty())
        .as("pages that have a sample, and must be removed from WITHOUT_SAMPLE")
        .isEmpty();
  }

  static List<ManualPage> guidePages() throws IOException {
    try (Stream<Path> files = Files.list(GUIDE)) {
      return files
          .filter(file -> !WITHOUT_SAMPLE.contains(file.getFileName().toString()))
          .sorted()
          .map(ManualPage::new)
          .toList();
    }
  }

  @Test
  void theProgramsOfThePageAboutJetcdCompile(@TempDir Path folder) throws IOException {
    ManualPage page = new ManualPage(Path.of("../docs/coming-from-jetcd.md"));

    assertThat(page.compileClasses(folder))
        .as("the classes of %s", page)
        .hasSameSizeAs(page.blocks("java"));
  }

  @Test
  void aSampleThatDoesNotCompileIsReportedWithItsPage(@TempDir Path folder) {
    DocumentedExample misspelt = new DocumentedExample("keys.md 1", "etcd.kv().putt();");
    DocumentedPage page = new DocumentedPage("keys.md", List.of(), List.of(misspelt));

    assertThatThrownBy(() -> DocumentedPage.compile(List.of(page), folder, ENDPOINTS))
        .hasMessageContainingAll("a sample of keys.md does not compile", "putt");
  }

  @ParameterizedTest
  @MethodSource(PAGES)
  void everyExampleThatExamplesTestSkipsIsRunElsewhere(DocumentedPage page) throws IOException {
    DocumentedPage uncovered =
        page.only(each -> each.needsOwnSetup() || each.isMethod())
            .only(each -> !ProductionPageTest.runs(each));
    for (Path path : RUN_ELSEWHERE) {
      String source = Files.readString(path);
      uncovered = uncovered.only(example -> !example.isPartOf(source));
    }

    assertThat(uncovered.examples())
        .as("samples of %s that are in none of %s", page, RUN_ELSEWHERE)
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource(PAGES)
  void aPageHasNoWildcardsAndNoUnusedImports(DocumentedPage page) {
    assertThat(page.imports())
        .as("imports of %s", page)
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

    assertThat(quoted.imports())
        .as("imports of %s", page)
        .hasSameElementsAs(original.only(example -> true).imports());
  }

  static Path sourceOf(Class<?> test) {
    return Path.of("src/test/java", test.getName().replace('.', '/') + ".java");
  }
}
