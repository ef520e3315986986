package dev.rondo.etcd.integration.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.testing.browser.Chromium;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Uses the console's page in a real browser. The guide's pictures are those of a long run. */
@Timeout(300)
@FullRun.BeforeRelease
class ConsolePageTest {
  private static final Path PICTURES = Path.of("target", "console-pictures");
  private static final String TOKEN = "test-token";
  private static final String MARKUP = "</script><script>hacked=1</script><img src=x>{{script}}";
  private static final String BLUE = "0, 114, 178";
  private static final String LIGHT_BLUE = "86, 180, 233";
  private static final String RED = "196, 61, 0";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final String LARGEST_TEXT =
      """
      [...document.querySelectorAll('body *')]
        .filter(node => node.offsetWidth > 0 && node.children.length === 0)
        .map(node => [parseFloat(getComputedStyle(node).fontSize), node.textContent])
        .sort(([a], [b]) => b - a)[0][1]
      """;

  /** Moves the pointer to the first red pixel of the first lane. */
  private static final String POINT_AT_RED =
      """
      (canvas => {
        const {data, width} = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
        const red = data.findIndex((part, i) => i % 4 === 0 && part > 180 && data[i + 1] < 100) / 4;
        const {left, top} = canvas.getBoundingClientRect();
        return canvas.dispatchEvent(new PointerEvent('pointermove', {clientX: left + red % width, clientY: top + red / width}));
      })(document.querySelector('canvas'))""";

  private static Chromium browser;

  @BeforeEach
  void startBrowser() throws IOException {
    if (browser == null) { // here, so that each test is reported as skipped
      browser = Chromium.start();
    }
    browser.screen(1366, 650, "light"); // what a browser leaves of 1366 x 768
  }

  @AfterEach
  void leavePage() {
    if (browser != null) {
      browser.open("about:blank");
    }
  }

  @AfterAll
  static void closeBrowser() throws IOException {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  @SuppressWarnings("try") // the calls only need to run
  void showsCallsMovingToTheNewLeaderAfterTheOldOneIsFrozenByKeyboard() throws IOException {
    try (var cluster = CompanionCluster.builder().members(3).console(0, TOKEN).start();
        var calls = new SteadyCalls(cluster.endpoints())) {
      open(cluster, TOKEN);
      awaitText("1 watch · 1 lease");
      var frozen = cluster.awaitLeader();
      int lane = cluster.members().indexOf(frozen);
      browser.await(rightmost(lane, BLUE) + " > 0");
      letThePictureGrow(19);

      for (int i = 0; i < 9 * lane + 3; i++) {
        browser.pressTab();
      }
      browser.pressEnter();
      awaitText(frozen.name() + " paused");
      var waiting = put(frozen, "a-script/1.0");

      var successor = cluster.awaitLeader();
      int next = cluster.members().indexOf(successor);
      awaitText(successor.name() + " became the leader");
      awaitText("a-script/1.0\t0\t0\t1\t0");
      browser.await(rightmost(next, BLUE) + " > 40 + " + rightmost(lane, BLUE));
      browser.await(rightmost(lane, RED) + " > " + canvas(lane) + ".width - 8");
      letThePictureGrow(8);
      checkScreens(next);
      assertThat(waiting).isNotDone();
      assertThat(browser.errors()).isEmpty();
      click(lane, "resume");
      assertThat(waiting).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  private static void checkScreens(int busyLane) throws IOException {
    browser.screenshot(PICTURES.resolve("console.png"));
    browser.screen(360, 900, "dark");
    browser.await(canvas(busyLane) + ".width < 360 && " + rightmost(busyLane, LIGHT_BLUE) + " > 0");
    assertThat(browser.evaluate("document.documentElement.scrollWidth")).isEqualTo("360");
    assertThat(browser.evaluate("getComputedStyle(document.body).backgroundColor"))
        .isEqualTo("rgb(15, 18, 22)");
    browser.screenshot(PICTURES.resolve("console-phone.png"));
  }

  private static void letThePictureGrow(int seconds) {
    browser.evaluate(
        "new Promise(done => setTimeout(done, " + Lengths.of(0, seconds) * 1000 + "))");
  }

  @Test
  void escapesMarkupInNamesAndRequiresTheTokenForButtons() {
    try (var cluster = withMarkup(CompanionCluster.builder()).console(0, TOKEN).start()) {
      open(cluster, "wrong");
      put(cluster.member(0), MARKUP).join();
      checkMarkupIsText();

      click(0, "kill");
      awaitText("Refused: the token is wrong; use the token that you set with --console-token");
      awaitText("--console-token");
      awaitText("after #token= in the address");
      assertThat(browser.evaluate(inView("#notice"))).isEqualTo("true");
      assertThat(cluster.member(0).isRunning()).isTrue();

      browser.evaluate("location.hash = 'token=" + TOKEN + "'");
      click(0, "delay");
      awaitText("delayed 200 ms");
      click(0, "kill");
      awaitText(MARKUP + " killed");
    }
    awaitText("The companion does not answer");
  }

  @Test
  void aButtonMakesAMemberSlowUntilItIsHealed() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);

      click(0, "slow");
      awaitText("leader, slow by 150 ms");
      awaitText("m0 slowed");
      put(cluster.member(0), "a-script/1.0").join();
      browser.await("known.marks(0, 'ok').some(([, millis]) => millis >= 150)");

      click(0, "heal");
      browser.await("known.bands.some(band => band.kind === 'slow' && band.end < Infinity)");
      browser.await("!document.body.innerText.includes('slow by')");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void showsAProminentNoLeaderWarningWithoutShiftingTheButtons() throws IOException {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      var place = box("[value=pause]") + ".top";
      var before = browser.evaluate(place);
      assertThat(browser.evaluate("document.body.innerText")).doesNotContain("No leader");

      cluster.member(0).pause();

      awaitText("No leader");
      assertThat(browser.evaluate(LARGEST_TEXT)).isEqualTo("No leader");
      assertThat(style("header", "backgroundColor")).isEqualTo("rgb(" + RED + ")");
      assertThat(browser.evaluate("document.title")).startsWith("No leader");
      assertThat(browser.evaluate(place)).isEqualTo(before);
      browser.screenshot(PICTURES.resolve("no-leader.png"));
      browser.screen(360, 300, "dark");
      browser.await("(scrollTo(0, 1000), scrollY > 100) && " + inView("#alarm"));
      browser.screenshot(PICTURES.resolve("no-leader-phone.png"));
      cluster.member(0).resume();
      browser.await("!(document.title + document.body.innerText).includes('No leader')");
    }
  }

  @Test
  void onlyTheKillAndRestartButtonsAreRed() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      var red =
          """
          [...document.querySelectorAll('button')]
            .filter(button => getComputedStyle(button).color === 'rgb(%s)')
            .map(button => button.value).join()"""
              .formatted(RED);

      assertThat(browser.evaluate(red)).isEqualTo("kill,restart");

      click(0, "kill");
      browser.await(red + " === ''"); // now a restart destroys nothing
    }
  }

  @Test
  void aFailureMarkerShowsWhichCallFailedAndWhy() throws IOException {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      var failure = "Put NOT_FOUND: etcdserver: requested lease not found";

      post(cluster.member(0), MARKUP, "{\"key\":\"YQ==\",\"lease\":5}").join();

      browser.await(text("#failures") + ".includes('m0 " + failure + "')");
      browser.await(POINT_AT_RED + " && " + text("#tip") + ".includes('" + failure + "')");
      assertThat(browser.evaluate(text("#tip")))
          .contains(MARKUP)
          .containsPattern("after [\\d.,]+ ms");
      assertThat(browser.evaluate(inView("#tip") + " && document.images.length === 0"))
          .isEqualTo("true");
      browser.screenshot(PICTURES.resolve("cross.png"));

      cluster.member(0).pause();
      var unused = put(cluster.member(0), "a-script/1.0");
      awaitText("a-script/1.0");
      cluster.member(0).kill();
      awaitText("m0 Put UNAVAILABLE: the member went down");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void theLegendCoversEverySymbolInAMemberLane() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);

      var missing =
          """
          [...Object.values(BEGINS), ...Object.keys(known.latest.lanes[0]), 'long']
            .filter(kind => !document.querySelector(`.legend .key.${kind}`)).join()
          """;

      assertThat(browser.evaluate(missing)).isEmpty();
    }
  }

  @Test
  void clientsAndEventsAreInViewOnALaptop() throws IOException {
    try (var cluster = CompanionCluster.builder().members(5).console(0, TOKEN).start()) {
      open(cluster, TOKEN);

      for (int client = 10; client < 30; client++) {
        post(cluster.member(client % 5), "client/" + client, "{}").join();
      }

      awaitText("client/29");
      for (var place : List.of("#clients tr", "#timeline li", "#failures li")) {
        assertThat(browser.evaluate(inView(place))).as(place).isEqualTo("true");
      }
      browser.screenshot(PICTURES.resolve("five-members.png"));
    }
  }

  @Test
  void blocksRequestsFromAnotherOriginEvenWithTheToken() throws IOException {
    var site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    site.start(); // its page "not found" is enough
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      var console = cluster.consoleUrl().orElseThrow();
      var kill =
          """
          fetch('%s/members/m0/kill', {method: 'POST', headers: {Authorization: 'Bearer %s'}})
            .then(response => response.status, () => 'blocked')
          """;

      browser.open("http://127.0.0.1:" + site.getAddress().getPort());
      assertThat(browser.evaluate(kill.formatted(console, TOKEN))).isEqualTo("blocked");
      browser.evaluate("document.body.innerHTML = '<iframe src=" + console + "></iframe>'");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> browser.errors().toString().contains("frame-ancestors"));
      browser.open(console.replace("127.0.0.1", Chromium.OTHER_SITE)); // as after DNS rebinding
      assertThat(browser.evaluate(kill.formatted("", TOKEN))).isEqualTo("403");

      assertThat(cluster.member(0).isRunning()).isTrue();
    } finally {
      site.stop(0);
    }
  }

  @Test
  void theDomAndHeapStayBoundedOverTwelveHoursOfUpdates() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
    }
    var hours =
        """
        for (let second = 1; second <= %d * 3600; second++) {
          const since = known.latest.time, time = since + 1000;
          known.add({
            ...known.latest, since, time,
            events: [{time, member: 'm0', type: second & 1 ? 'paused' : 'resumed'}],
            clients: [{name: `client ${time}`, calls: 10000, failed: 0, waiting: 0, streams: 0}],
            lanes: [{ok: new Array(200).fill(0).map((_, i) => [5 * i, 100 * i]), failed: [], waiting: []}],
          });
          if (second %% 3600 === 0) render();
        }
        document.querySelectorAll('*').length
        """;
    awaitText("The companion does not answer");
    browser.evaluate("stop()"); // or it would try the freed port again
    var elements = browser.evaluate(hours.formatted(1));
    long heap = browser.heapBytes();

    assertThat(browser.evaluate(hours.formatted(11))).isEqualTo(elements);
    assertThat(browser.heapBytes()).isLessThan(heap + 500_000);
  }

  @Test
  void aFailedTestSavesASelfContainedHtmlPage(@TempDir Path elsewhere) throws IOException {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(FailingOrders.class))
        .execute()
        .testEvents()
        .assertStatistics(tests -> tests.failed(1).succeeded(1));

    try (var found = Files.list(Path.of("target", "companion-logs"))) {
      var pages = found.filter(file -> file.toString().matches(".*FailingOrders.*html")).toList();
      assertThat(pages).hasSize(1);
      browser.open(Files.move(pages.get(0), elsewhere.resolve("page.html")).toUri().toString());
    }

    awaitText("FailingOrders.fails failed at");
    awaitText(MARKUP + " killed");
    browser.await(rightmost(0, BLUE) + " > 0");
    checkMarkupIsText();
    assertThat(browser.evaluate("document.body.innerText")).doesNotContain("Restart");
    browser.screenshot(PICTURES.resolve("failed-test.png"));
  }

  static class FailingOrders {
    @RegisterExtension
    final CompanionExtension etcd = CompanionExtension.of(ConsolePageTest::withMarkup);

    @Test
    void passes() {}

    @Test
    void fails() {
      put(etcd.cluster().member(0), MARKUP).join();
      etcd.cluster().member(0).kill();
      throw new AssertionError("on purpose");
    }
  }

  private static CompanionClusterBuilder withMarkup(CompanionClusterBuilder cluster) {
    return cluster.member(0, member -> member.name(MARKUP));
  }

  private static void checkMarkupIsText() {
    for (var place : List.of(".lane h2", "#clients td", "#timeline b")) {
      browser.await("document.querySelector('" + place + "').textContent === '" + MARKUP + "'");
    }
    assertThat(browser.evaluate("typeof hacked + ' ' + document.images.length"))
        .isEqualTo("undefined 0");
    assertThat(browser.errors()).isEmpty();
  }

  private static void open(CompanionCluster cluster, String token) {
    browser.open(cluster.consoleUrl().orElseThrow() + "/#token=" + token);
    awaitText("became the leader");
  }

  private static void awaitText(String text) {
    browser.await("document.body.innerText.includes('" + text + "')");
  }

  private static void click(int lane, String action) {
    browser.evaluate("document.querySelectorAll('[value=" + action + "]')[" + lane + "].click()");
  }

  private static String text(String selector) {
    return "document.querySelector('" + selector + "').innerText";
  }

  private static String style(String selector, String property) {
    return browser.evaluate(
        "getComputedStyle(document.querySelector('" + selector + "'))." + property);
  }

  private static String box(String selector) {
    return "document.querySelector('" + selector + "').getBoundingClientRect()";
  }

  private static String inView(String selector) {
    return """
        (({top, bottom, left, right}) =>
          0 <= top && top < bottom && bottom <= innerHeight && 0 <= left && right <= innerWidth)(%s)"""
        .formatted(box(selector));
  }

  private static String canvas(int lane) {
    return "document.querySelectorAll('canvas')[" + lane + "]";
  }

  /** Returns JavaScript for the last column of a lane that has a pixel of this colour, or 0. */
  private static String rightmost(int lane, String colour) {
    return """
        ((canvas, colour) => {
          const {data, width} = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
          let last = 0;
          for (let i = 0; i < data.length; i += 4) {
            if (colour.every((part, j) => Math.abs(data[i + j] - part) < 8)) last = Math.max(last, i / 4 %% width);
          }
          return last;
        })(%s, [%s])"""
        .formatted(canvas(lane), colour);
  }

  private static CompletableFuture<HttpResponse<Void>> put(CompanionMember member, String agent) {
    return post(member, agent, "{\"key\":\"YQ==\"}");
  }

  private static CompletableFuture<HttpResponse<Void>> post(
      CompanionMember member, String agent, String put) {
    var request =
        HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/kv/put"))
            .header("User-Agent", agent)
            .POST(BodyPublishers.ofString(put));
    return HTTP.sendAsync(request.build(), BodyHandlers.discarding());
  }
}
