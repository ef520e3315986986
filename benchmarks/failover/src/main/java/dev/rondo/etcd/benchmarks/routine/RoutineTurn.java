package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The cluster, the clients and the figures of one contestant in one {@link RoutineEvent}. */
final class RoutineTurn {
  /** The time to live of all leases and locks. */
  static final Duration TTL = Duration.ofSeconds(10);

  private final FrontedCluster fronted;
  private final FrontKind front;
  private final ClientProcess process;
  private final Map<String, String> figures = new LinkedHashMap<>();

  RoutineTurn(FrontedCluster fronted, FrontKind front, ClientProcess process) {
    this.fronted = fronted;
    this.front = front;
    this.process = process;
  }

  FrontedCluster fronted() {
    return fronted;
  }

  /** Returns new clients that have made no call yet. */
  RemoteGroup open(int clients) throws IOException {
    return process.open(clients, /* valueBytes= */ 0, fronted.access(front));
  }

  /** Makes the first calls of the process, which take seconds. */
  void warmUp() throws IOException {
    RemoteGroup client = open(1);
    client.keep(TTL);
    client.close();
  }

  long raftTerm() {
    return fronted.cluster().awaitLeader().status().getRaftTerm();
  }

  /** Returns how many keys with this prefix etcd has. */
  long count(String prefix) {
    try (Etcd etcd = fronted.directClient()) {
      return etcd.kv().get(KeyRange.prefix(prefix)).count();
    }
  }

  void report(String figure, Object value) {
    figures.put(figure, value.toString());
  }

  /** Reports a number. Infinity is the time until something that did not happen. */
  void reportDecimal(String figure, double value) {
    report(figure, Double.isInfinite(value) ? "never" : MarkdownTable.figure("%.2f", value));
  }

  void reportCalls(List<TimedCall> calls) {
    long failed = calls.stream().filter(call -> !call.hasSucceeded()).count();
    double longest = calls.stream().mapToDouble(TimedCall::seconds).max().orElseThrow();
    report("failed calls", failed + " of " + calls.size());
    reportDecimal("longest call, s", longest);
  }

  Map<String, String> figures() {
    return figures;
  }
}
