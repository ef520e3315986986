package dev.rondo.etcd.benchmarks.fleet;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The metrics of one process of etcd.
 *
 * @param requests the messages of all calls and streams, by method
 * @param watches how many are open
 */
record ProcessReading(double cpuSeconds, Map<String, Double> requests, double watches) {
  /** The reading before a process has started. */
  static final ProcessReading ZERO = new ProcessReading(0, Map.of(), 0);

  private static final Pattern REQUESTS =
      Pattern.compile("grpc_server_msg_received_total\\{grpc_method=\"(\\w+)\".*} (\\S+)");

  /** Parses the format of Prometheus. */
  static ProcessReading parse(String metrics) {
    Map<String, Double> requests = new HashMap<>();
    REQUESTS
        .matcher(metrics)
        .results()
        .forEach(line -> requests.merge(line.group(1), Double.valueOf(line.group(2)), Double::sum));
    return new ProcessReading(
        value(metrics, "process_cpu_seconds_total"),
        requests,
        value(metrics, "etcd_debugging_mvcc_watcher_total"));
  }

  private static double value(String metrics, String name) {
    Matcher line = Pattern.compile("\n" + name + " (\\S+)").matcher(metrics);
    if (!line.find()) {
      throw new IllegalStateException("etcd has no metric " + name);
    }
    return Double.parseDouble(line.group(1));
  }

  /** Returns what the counters have gained, with the watches of this reading. */
  ProcessReading since(ProcessReading earlier) {
    Map<String, Double> gained = new HashMap<>(requests);
    gained.replaceAll((method, count) -> count - earlier.requests.getOrDefault(method, 0.0));
    return new ProcessReading(cpuSeconds - earlier.cpuSeconds, gained, watches);
  }
}
