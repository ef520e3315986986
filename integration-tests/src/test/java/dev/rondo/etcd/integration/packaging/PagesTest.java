package dev.rondo.etcd.integration.packaging;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links of all pages. Links to other sites are not followed. */
class PagesTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path DOCS = ROOT.resolve("docs");
  private static final Pattern LINK = Pattern.compile("(?:]\\(|<img src=\")(?!https?://)([^)\"]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  /**
   * The number of Java blocks on each page whose samples a test of its own compiles. {@link
   * SamplesTest} compiles the fragments in {@code docs/guide} and {@code docs/production.md}.
   */
  private static final Map<String, Integer> SAMPLES_WITH_OWN_TEST =
      Map.ofEntries(
          entry("README.md", 2),
          entry("docs/coming-from-jetcd.md", 2),
          entry("docs/getting-started.md", 2),
          entry("docs/guide/testing.md", 3),
          entry("docs/integrations/grpc.md", 1),
          entry("docs/integrations/spring-boot.md", 3),
          entry("docs/integrations/spring-boot-configuration.md", 2),
          entry("docs/integrations/spring-cloud.md", 1),
          entry("docs/integrations/spring-integration.md", 2),
          entry("docs/recipes/configuration.md", 1),
          entry("docs/recipes/elected-job.md", 2),
          entry("docs/recipes/mirror.md", 1),
          entry("docs/recipes/shards.md", 1),
          entry("docs/recipes/space-usage.md", 1),
          entry("docs/recipes/work-queue.md", 1));

  @Test
  void noPageHasAJavaSampleThatNoTestCompiles() throws IOException {
    assertThat(pages())
        .filteredOn(
            page -> samplesThatNeedATest(page) != SAMPLES_WITH_OWN_TEST.getOrDefault(name(page), 0))
        .as("pages with new or removed samples: test each sample, and update SAMPLES_WITH_OWN_TEST")
        .isEmpty();
  }

  private static long samplesThatNeedATest(ManualPage page) {
    return page.blocks("java").stream()
        .filter(
            code ->
                !DocumentedPage.isInManual(page.file()) || code.matches("(?s)import .*class .*"))
        .count();
  }

  private static String name(ManualPage page) {
    return ROOT.relativize(page.file()).toString().replace(File.separatorChar, '/');
  }

  @Test
  void noLinkIsDead() throws IOException {
    assertThat(pages().stream().flatMap(PagesTest::links))
        .hasSizeGreaterThan(200)
        .filteredOn(Link::isDead)
        .isEmpty();
  }

  @Test
  void aLinkIsDeadUnlessItsPageAndItsAnchorExist(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("page.md"),
            """
            ## The `new` name

            [a](#the-new-name) [b](page.md#the-new-name) [c](#missing) [d](missing.md)
            <img src="missing.png" alt="e">
            """);

    assertThat(links(new ManualPage(file)).filter(Link::isDead))
        .containsExactly(
            new Link(file, "#missing"),
            new Link(file, "missing.md"),
            new Link(file, "missing.png"));
  }

  @Test
  void theIndexesOfTheManualAndOfTheDesignNotesLeadToEveryPage() throws IOException {
    List<Path> indexes = List.of(DOCS.resolve("README.md"), DOCS.resolve("decisions/README.md"));

    assertThat(pages())
        .map(ManualPage::file)
        .filteredOn(file -> file.startsWith(DOCS) && !indexes.contains(file))
        .isSubsetOf(
            indexes.stream()
                .map(ManualPage::new)
                .flatMap(PagesTest::links)
                .map(Link::target)
                .toList());
  }

  private static List<ManualPage> pages() throws IOException {
    try (Stream<Path> top = Files.list(ROOT);
        Stream<Path> docs = Files.walk(DOCS)) {
      return Stream.concat(
              Stream.concat(top, docs),
              Stream.of(
                      "benchmarks/README.md", "benchmarks/method.md", "examples/etcd-3.4/README.md")
                  .map(ROOT::resolve))
          .filter(file -> file.toString().endsWith(".md"))
          .map(ManualPage::new)
          .toList();
    }
  }

  private static Stream<Link> links(ManualPage page) {
    return LINK.matcher(prose(page).replaceAll("`[^`\\n]*`", ""))
        .results()
        .map(link -> new Link(page.file(), link.group(1)));
  }

  private static String prose(ManualPage page) {
    return page.text().replaceAll("(?s)```.*?```", "");
  }

  private record Link(Path page, String address) {
    Path target() {
      String file = address.replaceFirst("#.*", "");
      return file.isEmpty() ? page : page.resolveSibling(file).normalize();
    }

    boolean isDead() {
      int hash = address.indexOf('#');
      return !Files.exists(target())
          || (hash >= 0 && anchors().noneMatch(address.substring(hash + 1)::equals));
    }

    /** Returns the anchors that GitHub gives to the target's headings. */
    private Stream<String> anchors() {
      return HEADING
          .matcher(prose(new ManualPage(target())))
          .results()
          .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
          .map(heading -> heading.replaceAll("[^\\p{L}\\d _-]", "").replace(' ', '-'));
    }
  }
}
