package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.browser.Chromium;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the site that {@code site/build} has built. Screenshots go to {@code target/site-pictures}.
 */
@CiOnly
@Timeout(300)
class SiteTest {
  private static final Path BUILT = Path.of("../site/target").toAbsolutePath().normalize();
  private static final Path PICTURES = Path.of("target/site-pictures");
  private static final String FIRST_RESULT = ".md-search-result__link";

  @BeforeEach
  void requireTheSite() {
    if (!Files.exists(BUILT.resolve("html/index.html"))) {
      throw new MissingPrerequisite("the site (run site/build)");
    }
  }

  @ParameterizedTest
  @CsvSource({"desktop, 1366, 768", "phone, 375, 740"})
  void aReaderSearchesForLeaderElectionAndOpensTheJavadoc(String device, int width, int height)
      throws IOException {
    boolean isPhone = device.equals("phone");
    try (var server = new SiteServer(BUILT.resolve("html"));
        var browser = Chromium.start()) {
      browser.screen(width, height, "light");
      browser.open(server.url());
      assertFitsTheScreen(browser, device + "-home");

      click(browser, isPhone ? ".md-header__button[for=__search]" : ".md-search__input");
      browser.await("document.activeElement.matches('.md-search__input')");
      browser.type("leader election");
      browser.await(element(FIRST_RESULT) + "?.href.endsWith('h=leader+election')");
      awaitClickable(browser, FIRST_RESULT);
      browser.screenshot(PICTURES.resolve(device + "-search.png"));
      follow(browser, FIRST_RESULT, "/docs/guide/leader-election/");
      assertFitsTheScreen(browser, device + "-page");

      if (isPhone) {
        click(browser, ".md-header__button[for=__drawer]");
        click(browser, ".md-nav__item--active > .md-nav > .md-nav__title"); // back to all sections
        click(browser, ".md-nav__link[for=__nav_1]");
      }
      String javadoc = ".md-nav__link[href$=\"javadoc/index.html\"]";
      awaitClickable(browser, javadoc);
      browser.screenshot(PICTURES.resolve(device + "-sidebar.png"));
      assertThat(browser.evaluate(element(".md-nav--primary") + ".textContent"))
          .contains("Getting started")
          .doesNotContain("Architecture", "Contributing");
      follow(browser, javadoc, "/javadoc/index.html");
      follow(browser, "a[href=\"dev/rondo/etcd/package-summary.html\"]", "/package-summary.html");
      follow(browser, ".summary-table a[href=\"Etcd.html\"]", "/Etcd.html");
      browser.screenshot(PICTURES.resolve(device + "-javadoc.png"));

      assertThat(browser.evaluate(element("h1") + ".textContent")).isEqualTo("Class Etcd");
    }
  }

  @Test
  void theBuildFailsAndNamesEachPageWithABrokenLinkOrWithoutAPlaceInTheNavigation(
      @TempDir Path copy) throws Exception {
    OutsideProgram.GIT.require();
    Command.run(List.of("../.ci/copy-sources", copy.toString()));
    Path javadoc = Files.createDirectories(copy.resolve("site/target/javadoc"));
    Files.createFile(javadoc.resolve("index.html"));
    Files.writeString(copy.resolve("docs/guide/unlisted.md"), "# Unlisted\n");
    append(copy.resolve("docs/guide/keys.md"), "[a page](missing.md)");
    append(copy.resolve("docs/guide/tls.md"), "[a section](keys.md#missing)");
    append(copy.resolve("docs/guide/caches.md"), "[a source file](../../Missing.java)");

    var mkdocs = new ProcessBuilder(BUILT.resolve("venv/bin/mkdocs").toString(), "build");
    var result =
        ProgramResult.of(mkdocs.directory(copy.resolve("site").toFile()), Duration.ofMinutes(4));

    assertThat(result.code()).as(result.output()).isNotZero();
    assertThat(result.output())
        .contains(
            "docs/guide/unlisted.md",
            "'docs/guide/keys.md' contains a link 'missing.md'",
            "'docs/guide/tls.md' contains a link 'keys.md#missing'",
            "'docs/guide/caches.md' contains a link '../../Missing.java'",
            "4 warnings in strict mode");
  }

  private static void append(Path page, String paragraph) throws IOException {
    Files.writeString(page, "\n" + paragraph + "\n", StandardOpenOption.APPEND);
  }

  private static void assertFitsTheScreen(Chromium browser, String picture) throws IOException {
    browser.screenshot(PICTURES.resolve(picture + ".png"));
    assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
        .as("whether %s fits the width of the screen", picture)
        .isEqualTo("true");
    assertThat(browser.errors()).isEmpty();
  }

  private static void follow(Chromium browser, String link, String endOfPath) {
    browser.navigateBy(() -> click(browser, link));
    assertThat(browser.evaluate("location.pathname")).endsWith(endOfPath);
  }

  private static void click(Chromium browser, String selector) {
    awaitClickable(browser, selector);
    browser.clickAt(
        Double.parseDouble(browser.evaluate("centre.x")),
        Double.parseDouble(browser.evaluate("centre.y")));
  }

  /** Waits until an element is at rest and uncovered, and leaves its position in {@code centre}. */
  private static void awaitClickable(Chromium browser, String selector) {
    browser.await(
        """
        (node => {
          if (document.getAnimations().length > 0) return false;
          node.scrollIntoView({block: 'nearest'});
          const {x, y, width, height} = node.getClientRects()[0];
          window.centre = {x: x + width / 2, y: y + height / 2};
          return node.contains(document.elementFromPoint(centre.x, centre.y));
        })(%s)"""
            .formatted(element(selector)));
  }

  private static String element(String selector) {
    return "document.querySelector('" + selector + "')";
  }
}
