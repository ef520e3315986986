package dev.rondo.etcd.integration.packaging;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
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
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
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

  /** The search dialog is in a shadow tree. */
  private static final String SEARCH =
      "[...document.body.children].find(node => node.shadowRoot)?.shadowRoot";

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

      click(browser, isPhone ? "[data-md-component=search-toggle]" : ".md-search__button");
      browser.await(SEARCH + "?.activeElement?.matches('input')");
      browser.type("leader election");
      browser.await(SEARCH + ".querySelector('[role=option]')?.search === '?h=leader+election'");
      browser.await(SEARCH + ".getAnimations().length === 0");
      browser.screenshot(PICTURES.resolve(device + "-search.png"));
      browser.navigateBy(browser::pressEnter); // opens the first result
      assertThat(browser.evaluate("location.pathname")).endsWith("/docs/guide/leader-election/");
      assertFitsTheScreen(browser, device + "-page");

      if (isPhone) {
        click(browser, "[data-md-component=drawer]");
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

  @ParameterizedTest
  @CsvSource({
    "docs/guide/unlisted.md, # A page that is missing from the navigation",
    "docs/guide/keys.md, [a missing page](missing.md)",
    "docs/guide/tls.md, [a missing section](keys.md#missing)",
    "docs/decisions/keys.md, [a missing source file](../../Missing.java)"
  })
  void aMistakeFailsTheBuildAndThePageIsNamed(String page, String mistake, @TempDir Path copy)
      throws Exception {
    OutsideProgram.GIT.require();
    Command.run("../.ci/copy-sources", copy.toString());
    Files.createSymbolicLink(
        Files.createDirectory(copy.resolve("site/target")).resolve("venv"), BUILT.resolve("venv"));
    Files.writeString(copy.resolve(page), "\n" + mistake + "\n", CREATE, APPEND);

    var build = new ProcessBuilder(copy.resolve("site/build").toString());
    ProgramResult result = ProgramResult.of(build, Duration.ofMinutes(4));

    assertThat(result.code()).as(result.output()).isNotZero();
    assertThat(result.output()).contains(page);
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
