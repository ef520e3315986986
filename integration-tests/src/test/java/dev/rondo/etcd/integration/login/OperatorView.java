package dev.rondo.etcd.integration.login;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;

/** What the log and the metrics of a member have shown since this was created. */
final class OperatorView {
  private static final Pattern HANDLED =
      Pattern.compile(
          "grpc_server_handled_total\\{grpc_code=\"(\\w+)\",grpc_method=\"(\\w+)\".*} (\\S+)");
  private static final Pattern WARNING =
      Pattern.compile("\"level\":\"(?:warn|error)\".*?\"msg\":\"([^\"]*)");

  /** The codes that etcd's alert {@code etcdHighNumberOfFailedGRPCRequests} counts. */
  private static final Set<String> FAILED =
      Set.of(
          "Unknown",
          "FailedPrecondition",
          "ResourceExhausted",
          "Internal",
          "Unavailable",
          "DataLoss",
          "DeadlineExceeded");

  private final EtcdMember member;
  private final int logStart;
  private final String metricsAtStart;

  OperatorView(EtcdMember member) {
    this.member = member;
    this.metricsAtStart = member.metrics();
    this.logStart = log().length();
  }

  /** Returns the messages of all warnings and errors. */
  List<String> warnings() {
    return WARNING.matcher(log().substring(logStart)).results().map(line -> line.group(1)).toList();
  }

  /** Returns how many requests for this method have ended. */
  int requests(String method) {
    return handled(member.metrics(), code -> true).getOrDefault(method, 0.0).intValue();
  }

  /** Returns the share of failed requests for each method that has some. */
  Map<String, Double> failedShares() {
    String metrics = member.metrics();
    Map<String, Double> all = handled(metrics, code -> true);
    Map<String, Double> failed = handled(metrics, FAILED::contains);
    failed.values().removeIf(count -> count == 0);
    failed.replaceAll((method, count) -> count / all.getOrDefault(method, count));
    return failed;
  }

  private Map<String, Double> handled(String metrics, Predicate<String> codes) {
    Map<String, Double> counts = totals(metrics, codes);
    totals(metricsAtStart, codes)
        .forEach((method, count) -> counts.merge(method, -count, Double::sum));
    return counts;
  }

  private static Map<String, Double> totals(String metrics, Predicate<String> codes) {
    Map<String, Double> counts = new TreeMap<>();
    HANDLED
        .matcher(metrics)
        .results()
        .filter(line -> codes.test(line.group(1)))
        .forEach(line -> counts.merge(line.group(2), Double.valueOf(line.group(3)), Double::sum));
    assertThat(counts).as("the metrics of gRPC").isNotEmpty();
    return counts;
  }

  private String log() {
    return Assertions.contentOf(member.log().toFile());
  }
}
