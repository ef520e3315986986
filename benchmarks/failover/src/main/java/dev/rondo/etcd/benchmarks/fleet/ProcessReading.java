package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import java.util.HashMap;
import java.util.Map;

/**
 * The metrics of one process of etcd.
 *
 * @param requests the messages of all calls and streams, by method
 * @param watches how many are open
 */
record ProcessReading(double cpuSeconds, Map<String, Double> requests, double watches) {
  /** The reading before a process has started. */
  static final ProcessReading ZERO = new ProcessReading(0, Map.of(), 0);

  /** Parses the format of Prometheus. */
  static ProcessReading parse(String page) {
    var metrics = new MemberMetrics(page);
    return new ProcessReading(
        metrics.value("process_cpu_seconds_total"),
        metrics.sumsBy("grpc_server_msg_received_total", "grpc_method"),
        metrics.value("etcd_debugging_mvcc_watcher_total"));
  }

  /** Returns what the counters have gained, with the watches of this reading. */
  ProcessReading since(ProcessReading earlier) {
    Map<String, Double> gained = new HashMap<>(requests);
    gained.replaceAll((method, count) -> count - earlier.requests.getOrDefault(method, 0.0));
    return new ProcessReading(cpuSeconds - earlier.cpuSeconds, gained, watches);
  }
}
