package dev.rondo.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Code.Category;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.ManualPage;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the alert rules with what a client exports, and with the manual. promtool tests when
 * they fire.
 */
class AlertRulesTest {
  private static final String RULES = read("alerts.yml");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static List<String> samples;

  @BeforeAll
  static void scrapeAClient() {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    try (SimulatedCluster cluster = new SimulatedCluster(1);
        Etcd etcd = cluster.newProcess().connect(Etcd.builder());
        EtcdMetrics metrics = new EtcdMetrics(etcd.connection())) {
      metrics.bindTo(registry);

      waitForEachKindOfLockInVain(etcd);
      Stream.of(Code.values()).forEach(code -> failWith(code, etcd));
      checkTheQuorumDuringOutages(cluster, etcd);

      samples = registry.scrape().lines().toList();
    }
  }

  private static void waitForEachKindOfLockInVain(Etcd etcd) {
    etcd.coordination().lock("a").acquire(TIMEOUT);
    etcd.coordination().semaphore("b", 1).acquire(TIMEOUT);
    etcd.coordination().election("c").campaign("another", TIMEOUT);
    Stream.<ThrowingCallable>of(
            () -> etcd.coordination().lock("a").acquire(TIMEOUT),
            () -> etcd.coordination().readLock("a").acquire(TIMEOUT),
            () -> etcd.coordination().semaphore("b", 1).acquire(TIMEOUT),
            () -> etcd.coordination().election("c").campaign("me", TIMEOUT))
        .forEach(wait -> assertThatThrownBy(wait).isInstanceOf(EtcdException.class));
  }

  /** No server can cause all codes, but a transaction fails with whatever its code throws. */
  private static void failWith(Code code, Etcd etcd) {
    EtcdException failure = EtcdException.of(code, code.outcome(), "get", "refused", null);
    assertThatThrownBy(
            () ->
                etcd.kv()
                    .transact(
                        tx -> {
                          throw failure;
                        }))
        .isSameAs(failure);
  }

  private static void checkTheQuorumDuringOutages(SimulatedCluster cluster, Etcd etcd) {
    cluster.members().forEach(SimulatedMember::isolate);
    etcd.cluster().checkQuorum(Duration.ofMillis(100));
    cluster.advance(TIMEOUT);
    etcd.cluster().checkQuorum(TIMEOUT);
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(TIMEOUT);
    etcd.cluster().checkQuorum(TIMEOUT);
    etcd.cluster().with(call -> call.waitForReady(false)).checkQuorum(TIMEOUT);
  }

  static List<String> alerts() {
    return firstGroups("- alert: (\\w+)", RULES);
  }

  /** The starter's {@code StuckConfigurationTest} checks the rule for the starter's own gauge. */
  static List<String> alertsOnTheClient() {
    return alerts().stream().filter(alert -> !alert.equals("RondoConfigStale")).toList();
  }

  @ParameterizedTest
  @MethodSource("alertsOnTheClient")
  void theClientExportsEachMetricLabelAndValueOfARule(String alert) {
    String expression = expressionOf(alert);
    List<String> summedLabels =
        firstGroups(
            "(\\w+)",
            String.join(",", firstGroups("(?:without|ignoring) \\((.*?)\\)", expression)));
    // Of the names with an underscore, only those of functions are followed by a parenthesis.
    List<MatchResult> selectors = find("([a-z]+_\\w++)(?!\\()(\\{.*?}|)", expression);

    assertThat(selectors).isNotEmpty();
    List<String> selected = new ArrayList<>();
    for (MatchResult selector : selectors) {
      // The OTLP registry exports the same time gauges in another unit.
      String metric = selector.group(1).replace("_milliseconds", "_seconds");
      List<String> series =
          samples.stream().filter(line -> line.matches(metric + "[{ ].*")).toList();
      assertThat(series).as(selector.group(1)).isNotEmpty();
      selected.addAll(series);
      for (MatchResult matcher : find("(\\w+)[=!~ ]+\"(.*?)\"", selector.group(2))) {
        assertThat(values(matcher.group(1), series)).contains(matcher.group(2).split("\\|", -1));
      }
    }
    summedLabels.forEach(label -> assertThat(values(label, selected)).as(label).isNotEmpty());
  }

  @ParameterizedTest
  @MethodSource("alerts")
  void aRuleAcceptsEachTimeGaugeInSecondsAndInMilliseconds(String alert) {
    String expression = expressionOf(alert);

    assertThat(firstGroups("(\\w+)_milliseconds / 1000", expression))
        .isEqualTo(firstGroups("(\\w+)_seconds", expression));
  }

  @Test
  void aFailedHealthCheckCountsAsAFailedCall() {
    List<String> checks =
        samples.stream()
            .filter(line -> line.matches("etcd_client_failures_total.*\"check quorum\".*"))
            .toList();

    assertThat(values("category", checks)).containsOnly("RETRY_LATER");
  }

  @ParameterizedTest
  @CsvSource({
    "RondoCallsFail, RETRY_LATER",
    "RondoNeedsOperator, NEEDS_OPERATOR",
    "RondoAccessDenied, ACCESS_DENIED"
  })
  void aCategoryAlertCoversAllErrorCodesOfItsCategory(String alert, Category category) {
    List<String> names = codes(category).map(Code::name).toList();

    String selector = "category=\"" + category + "\"";

    assertThat(expressionOf(alert)).contains(selector).doesNotContain("status=");
    assertThat(values("status", samples.stream().filter(line -> line.contains(selector)).toList()))
        .hasSameElementsAs(names);
  }

  @Test
  void theManualListsExactlyTheseAlertsWithTheirSeverities() {
    List<MatchResult> rows =
        find("\\| `(Rondo\\w+)` \\| (\\w+) \\|", read("guide/observability.md"));

    assertThat(rows).map(row -> row.group(1)).isEqualTo(alerts());
    assertThat(rows).map(row -> row.group(2)).isEqualTo(firstGroups("severity: (\\w+)", RULES));
  }

  @Test
  void eachAlertHasATestForPromtool() {
    assertThat(firstGroups("- alertname: (\\w+)", read("alerts-test.yml")))
        .hasSameElementsAs(alerts());
  }

  private static String expressionOf(String alert) {
    return firstGroups("(?s)- alert: " + alert + "\\s+expr:(.*?)(?:for|labels):", RULES).get(0);
  }

  private static List<String> values(String label, List<String> series) {
    return firstGroups("[{,]" + label + "=\"(.*?)\"", String.join("\n", series));
  }

  private static Stream<Code> codes(Category category) {
    return Stream.of(Code.values()).filter(code -> code.category() == category);
  }

  private static List<String> firstGroups(String regex, String text) {
    return find(regex, text).stream().map(match -> match.group(1)).toList();
  }

  private static List<MatchResult> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().toList();
  }

  private static String read(String name) {
    return new ManualPage(Path.of("../../docs", name)).text();
  }
}
