package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.CommandResult;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The meters of one run, and the alerts that {@code promtool} finds in them.
 *
 * @param bySecond the value of each series, at each second with a scrape
 */
record Scrapes(NavigableMap<Long, Map<String, Double>> bySecond) {
  /** The end of a run that stands for the time after it. */
  static final Duration STEADY = ofSeconds(12);

  private static final Pattern GROWING = Pattern.compile("_(count|total|staleness_seconds)\\b");
  private static final Pattern ALERT = Pattern.compile("\\{([^}]*alertname=[^}]*)}");

  /** Leaves out the last scrape, which may be half written. */
  static Scrapes parse(String text) {
    NavigableMap<Long, Map<String, Double>> bySecond = new TreeMap<>();
    String[] scrapes = text.split(ObservedService.SCRAPE, -1);
    for (int i = 1; i < scrapes.length - 1; i++) {
      List<String> lines = scrapes[i].lines().toList();
      Map<String, Double> values = new HashMap<>();
      for (String line : lines) {
        if (line.startsWith("etcd_")) {
          int space = line.lastIndexOf(' ');
          values.put(line.substring(0, space), Double.valueOf(line.substring(space)));
        }
      }
      bySecond.put(Long.valueOf(lines.get(0)), values);
    }
    return new Scrapes(bySecond);
  }

  double latestSum(String regex) {
    Map<String, Double> latest = bySecond.isEmpty() ? Map.of() : bySecond.lastEntry().getValue();
    return latest.entrySet().stream()
        .filter(each -> each.getKey().matches(regex))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  /**
   * Returns the labels of all alerts that fire if the run goes on for 20 minutes as it has ended.
   */
  List<String> alerts(Path folder) throws IOException {
    String input =
        bySecond.values().stream()
            .flatMap(values -> values.keySet().stream())
            .distinct()
            .map(series -> "{ series: '%s', values: '%s' }".formatted(series, values(series)))
            .collect(Collectors.joining(", "));
    // promtool has no command for queries, but shows the result if it is not the expected one
    Path test =
        Files.writeString(
            folder.resolve("alerts-test.yml"),
            """
        rule_files: ['%s']
        evaluation_interval: 15s
        tests:
          - interval: 1s
            input_series: [%s]
            promql_expr_test:
              - { expr: 'max without (alertstate, severity) (count_over_time(ALERTS{alertstate="firing"}[1h]))', eval_time: %ds }
        """
                .formatted(
                    Path.of("../../docs/alerts.yml").toRealPath(),
                    input,
                    bySecond.lastKey() - bySecond.firstKey() + 1_200));
    CommandResult result =
        Command.end(
            List.of(OutsideProgram.PROMTOOL.require(), "test", "rules", test.toString()), "");
    String output = (result.output() + result.complaints()).replace("\\", "").replace("\"", "");
    List<String> alerts = ALERT.matcher(output).results().map(match -> match.group(1)).toList();
    assertThat(result.code()).as(output).isEqualTo(alerts.isEmpty() ? 0 : 1);
    return alerts;
  }

  /** Counters and old data go on growing, and other gauges stay. */
  private String values(String series) {
    List<String> values = new ArrayList<>();
    for (long second = bySecond.firstKey(); second <= bySecond.lastKey(); second++) {
      values.add(Objects.toString(at(second).get(series), "stale"));
    }
    Double last = at(bySecond.lastKey()).get(series);
    if (last != null && !last.isNaN()) {
      double rise = last - at(bySecond.lastKey() - STEADY.toSeconds()).getOrDefault(series, 0.0);
      boolean grows =
          GROWING.matcher(series).find()
              && (!series.contains("staleness") || last > STEADY.toSeconds());
      values.add(last + "+" + (grows ? Math.max(0, rise) / STEADY.toSeconds() : 0) + "x1200");
    }
    return String.join(" ", values);
  }

  private Map<String, Double> at(long second) {
    return Objects.requireNonNullElse(bySecond.floorEntry(second), bySecond.firstEntry())
        .getValue();
  }
}
