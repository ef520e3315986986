package dev.rondo.etcd.waiting;

import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts plain puts at a fixed rate, and records their failures and the longest duration. */
final class TimedPuts {
  private final SimulatedCluster cluster;
  private final SimulatedProcess process;
  private final KvClient kv;
  private final Duration interval;
  private final List<Throwable> failures = new ArrayList<>();
  private Duration longest = Duration.ZERO;
  private int open;
  private boolean isStopped;

  TimedPuts(SimulatedCluster cluster, SimulatedProcess process, KvClient kv, Duration interval) {
    this.cluster = cluster;
    this.process = process;
    this.kv = kv;
    this.interval = interval;
    put();
  }

  private void put() {
    if (!isStopped) {
      Duration start = cluster.now();
      open++;
      var unused =
          kv.async()
              .put("key", "value")
              .whenComplete(
                  (result, failure) -> {
                    open--;
                    Duration took = cluster.now().minus(start);
                    longest = took.compareTo(longest) > 0 ? took : longest;
                    if (failure != null) {
                      failures.add(failure);
                    }
                  });
      process.after(interval, this::put);
    }
  }

  /** Starts no more puts, waits for the open ones, and returns all failures. */
  List<Throwable> stop() {
    isStopped = true;
    cluster.runUntil("all puts have ended", () -> open == 0);
    return failures;
  }

  Duration longest() {
    return longest;
  }
}
