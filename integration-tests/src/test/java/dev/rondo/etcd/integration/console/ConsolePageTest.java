package dev.rondo.etcd.integration.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.browser.Chromium;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * Uses the console's page in a real browser. To renew the screenshots in {@code docs/images}, run
 * this test with {@code -Plong}, and copy them from {@code target/console-pictures}.
 */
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

  private static final String AVAILABLE_BUTTONS =
      "document.querySelectorAll('.lane button:not([aria-disabled=true])').length";

  private static final String BUTTON_PLACES =
      """
      [...document.querySelectorAll('.lane button')].map(button => button.getBoundingClientRect())
        .map(({x, y, width, height}) => [x, y, width, height]).join(' ')""";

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
  void aStoppedClusterDoesNotLookAlive() throws IOException {
    try (var cluster = CompanionCluster.builder().members(3).console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      put(cluster.member(0), "a-script/1.0").join();
      awaitText("a-script/1.0");
    }

    checkDisconnected();
    assertThat(browser.evaluate("document.body.innerText")).doesNotContain("a-script/1.0");
    browser.screenshot(PICTURES.resolve("stopped.png"));
    browser.screen(360, 700, "dark");
    browser.await(canvas(0) + ".width < 360");
    browser.screenshot(PICTURES.resolve("stopped-phone.png"));
  }

  @Test
  void aFrozenCompanionDoesNotLookAliveAndGetsNoPressesLater() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start();
        var proxy = openThroughProxy(cluster)) {
      proxy.withhold(TcpProxy.Direction.TO_CLIENT);

      checkDisconnected();
      click(0, "isolate");

      proxy.heal();
      awaitText("m0 leads");
      assertThat(browser.evaluate(text("#notice"))).isEmpty();
      click(0, "slow");
      awaitText("m0 slowed");
      assertThat(browser.evaluate(text("#timeline"))).doesNotContain("isolated");
    }
  }

  private static void checkDisconnected() {
    awaitText("Disconnected");
    assertThat(browser.evaluate(LARGEST_TEXT)).isEqualTo("Disconnected");
    assertThat(browser.evaluate("document.title")).startsWith("Disconnected");
    assertThat(browser.evaluate(text("header"))).doesNotContain("leads", "a second");
    assertThat(browser.evaluate(text("#lanes")))
        .contains("unknown")
        .doesNotContain("leader", "follower", "connection");
    assertThat(browser.evaluate(AVAILABLE_BUTTONS)).isEqualTo("0");
  }

  @Test
  void afterARestartOnAnotherPortThePagePointsToTheNewAddress() {
    try (var second = CompanionCluster.builder().console(0, "new-token").start()) {
      try (var first = CompanionCluster.builder().console(0, TOKEN).start()) {
        open(first, TOKEN); // the second has its port already, so the two ports differ
      }

      awaitText("open the address that it printed, because the port and the token may have");
      assertThat(browser.evaluate(inView("#notice"))).isEqualTo("true");

      open(second, "new-token");
      click(0, "slow");
      awaitText("m0 slowed");
    }
  }

  @Test
  void afterARestartOnTheSamePortThePageShowsTheNewClusterAndKeepsTheFocus() {
    try (var first = CompanionCluster.builder().members(3).console(0, TOKEN).start();
        var second = withMarkup(CompanionCluster.builder()).console(0, TOKEN).start();
        var proxy = openThroughProxy(first)) {
      browser.evaluate("document.querySelector('[value=slow]').focus()");

      proxy.retarget("127.0.0.1", consolePort(second));
      proxy.cut();

      awaitText(MARKUP + " leads");
      assertThat(browser.evaluate("document.querySelectorAll('.lane').length")).isEqualTo("1");
      assertThat(browser.evaluate(text("#notice"))).isEmpty();
      browser.pressEnter();
      awaitText(MARKUP + " slowed");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {320, 360, 768, 1024, 1366})
  void noButtonMovesWhateverHappensToTheMembers(int width) throws IOException {
    browser.screen(width, 900, "light");
    String before;
    try (var cluster = CompanionCluster.builder().members(3).console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      browser.evaluate("scrollTo(0, document.body.scrollHeight)");
      before = browser.evaluate(BUTTON_PLACES);

      for (var action : List.of("slow", "delay", "isolate", "pause", "kill", "restart", "heal")) {
        var button = "document.querySelector('[value=" + action + "]')";
        var state = browser.evaluate(text(".state"));
        browser.await(button + ".ariaDisabled === 'false'");
        click(0, action);
        browser.await(text(".state") + " !== '" + state + "'");
        assertThat(browser.evaluate(BUTTON_PLACES)).as(action).isEqualTo(before);
      }
    }
    awaitText("Disconnected");
    assertThat(browser.evaluate(BUTTON_PLACES)).isEqualTo(before);
    assertThat(browser.evaluate("document.documentElement.scrollWidth")).isEqualTo("" + width);
    browser.evaluate("scrollTo(0, 0)");
    browser.screenshot(PICTURES.resolve("width-" + width + ".png"));
  }

  @Test
  void onAPhoneButtonsAreLargeAndASecondTapHitsTheSameButton() {
    browser.screen(360, 700, "light");
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      click(0, "slow");
      awaitText("slow by 150 ms");
      double x = Double.parseDouble(browser.evaluate(box("[value=heal]") + ".left + 20"));
      double y = Double.parseDouble(browser.evaluate(box("[value=heal]") + ".top + 20"));

      browser.clickAt(x, y);
      awaitText("m0 healed");
      browser.clickAt(x, y);

      awaitText("Refused: m0 is neither isolated nor delayed nor slow");
      var smallest =
          """
          Math.min(...[...document.querySelectorAll('button')]
            .flatMap(button => [button.offsetWidth, button.offsetHeight]))""";
      assertThat(Integer.parseInt(browser.evaluate(smallest))).isGreaterThanOrEqualTo(44);
    }
  }

  @Test
  void withoutATokenThePageSaysThatItIsViewOnly() throws IOException {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      browser.open(cluster.consoleUrl().orElseThrow());
      awaitText("became the leader");

      assertThat(browser.evaluate(inView("#view-only"))).isEqualTo("true");
      assertThat(browser.evaluate(AVAILABLE_BUTTONS)).isEqualTo("0");
      click(0, "kill");
      awaitText("The buttons need");
      browser.screenshot(PICTURES.resolve("view-only.png"));

      browser.evaluate("location.hash = 'token=" + TOKEN + "'");
      browser.await(AVAILABLE_BUTTONS + " > 0");
      assertThat(browser.evaluate("document.body.innerText")).doesNotContain("View only", "token");
    }
  }

  @Test
  void aRefusalCanBeClosedAndDisappearsWhenItIsNoLongerTrue() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      click(0, "resume");
      awaitText("Refused: m0 is not paused");

      browser.evaluate("document.getElementById('close').click()");
      assertThat(browser.evaluate(text("#notice"))).isEmpty();

      click(0, "resume");
      awaitText("Refused: m0 is not paused");
      cluster.member(0).pause();
      browser.await(text("#notice") + " === ''");
    }
  }

  @Test
  void theButtonsWorkWhenSixTabsAskForEvents() {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      open(cluster, TOKEN);
      var otherTabs = // all tabs of a browser share its connections, as these streams do
          """
          Promise.all([1, 2, 3, 4, 5].map(() => new Promise(settle => {
            const source = new EventSource('/events');
            source.onopen = source.onerror = event => settle(event.type);
          }))).then(results => results.sort().join())""";

      assertThat(browser.evaluate(otherTabs)).isEqualTo("error,open,open,open,open");

      click(0, "slow");
      awaitText("m0 slowed");
    }
  }

  @Test
  void theSixthTabSaysThatAnotherTabMustBeClosed() throws Exception {
    try (var cluster = CompanionCluster.builder().console(0, TOKEN).start()) {
      var events = HttpRequest.newBuilder(URI.create(cluster.consoleUrl().get() + "/events"));
      var ofScript = events.build();
      var ofTab = events.header("Sec-Fetch-Site", "same-origin").build();
      List<HttpResponse<InputStream>> streams = new ArrayList<>();
      for (var request : List.of(ofTab, ofTab, ofTab, ofTab, ofTab, ofScript)) {
        streams.add(HTTP.send(request, BodyHandlers.ofInputStream()));
      }
      assertThat(streams).allMatch(stream -> stream.statusCode() == 200);

      browser.open(cluster.consoleUrl().orElseThrow());
      awaitText("Close another tab of this console, and reload");
      assertThat(browser.evaluate(LARGEST_TEXT)).isEqualTo("Disconnected");

      streams.get(0).body().close();
      await().until(() -> HTTP.send(ofTab, BodyHandlers.ofInputStream()).statusCode() == 200);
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
      awaitText("Failed calls in the last 30 s");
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

  private static TcpProxy openThroughProxy(CompanionCluster cluster) {
    var proxy = TcpProxy.to("127.0.0.1", consolePort(cluster));
    browser.open("http://" + proxy.authority() + "/#token=" + TOKEN);
    awaitText("became the leader");
    return proxy;
  }

  private static int consolePort(CompanionCluster cluster) {
    return URI.create(cluster.consoleUrl().orElseThrow()).getPort();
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
