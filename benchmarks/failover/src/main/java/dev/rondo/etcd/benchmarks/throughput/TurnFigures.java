package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.load.LoadReport;
import java.time.Duration;

/**
 * The figures of one client's turn.
 *
 * @param etcdCpu the processor time of all members together
 */
record TurnFigures(LoadReport report, Duration etcdCpu, MemberRequests requests) {
  double callsPerSecond() {
    return report.calls() * 1e9 / report.elapsedNanos();
  }

  double p99Millis() {
    return report.p99Nanos() / 1e6;
  }

  double jitPercent() {
    return 100.0 * report.jitNanos() / report.elapsedNanos();
  }

  double etcdMicrosPerCall() {
    return etcdCpu.toNanos() / 1e3 / report.calls();
  }

  double clientMicrosPerCall() {
    return report.cpuNanos() / 1e3 / report.calls();
  }
}
