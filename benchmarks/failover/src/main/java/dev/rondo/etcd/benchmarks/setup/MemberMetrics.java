package dev.rondo.etcd.benchmarks.setup;

import static java.util.stream.Collectors.toMap;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics page of a member, in the format of Prometheus. */
public record MemberMetrics(String page) {
  /** Returns the value of a metric that has no labels. */
  public double value(String name) {
    Matcher line = Pattern.compile("(?m)^" + name + " (\\S+)").matcher(page);
    if (!line.find()) {
      throw new IllegalStateException("etcd has no metric " + name);
    }
    return Double.parseDouble(line.group(1));
  }

  /** Returns the sum of a metric for each value of {@code label}. */
  public Map<String, Double> sumsBy(String name, String label) {
    return Pattern.compile("(?m)^" + name + "\\{.*\\b" + label + "=\"([^\"]*)\".*} (\\S+)")
        .matcher(page)
        .results()
        .collect(toMap(line -> line.group(1), line -> Double.valueOf(line.group(2)), Double::sum));
  }
}
