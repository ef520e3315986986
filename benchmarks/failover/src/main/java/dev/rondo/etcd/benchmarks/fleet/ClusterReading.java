package dev.rondo.etcd.benchmarks.fleet;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * The metrics and logs of all members.
 *
 * @param processes those that run, by process ID, because a restart resets the counters
 */
record ClusterReading(Map<Long, ProcessReading> processes, long logLines) {
  /** Returns what the counters have gained, without the processes that have ended meanwhile. */
  ClusterReading since(ClusterReading earlier) {
    Map<Long, ProcessReading> gained = new HashMap<>(processes);
    gained.replaceAll(
        (pid, now) -> now.since(earlier.processes.getOrDefault(pid, ProcessReading.ZERO)));
    return new ClusterReading(gained, logLines - earlier.logLines);
  }

  double cpuSeconds() {
    return each(ProcessReading::cpuSeconds).sum();
  }

  Stream<String> methods() {
    return processes.values().stream()
        .flatMap(process -> process.requests().keySet().stream())
        .distinct();
  }

  double requests() {
    return methods().mapToDouble(this::requests).sum();
  }

  double requests(String method) {
    return each(process -> process.requests().getOrDefault(method, 0.0)).sum();
  }

  /** Returns the share of all watches at the member that has the most, from 0 to 1. */
  double largestShareOfWatches() {
    return each(ProcessReading::watches).max().orElseThrow() / each(ProcessReading::watches).sum();
  }

  private DoubleStream each(ToDoubleFunction<ProcessReading> figure) {
    return processes.values().stream().mapToDouble(figure);
  }
}
