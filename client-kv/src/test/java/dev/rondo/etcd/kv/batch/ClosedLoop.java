package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Callers on simulated time, each of which makes its next get when its previous get has ended. */
final class ClosedLoop {
  private final SimulatedCluster cluster;
  private final AsyncKvClient kv;
  private final List<Long> waits = new ArrayList<>(); // in nanoseconds
  private int active;
  private int failed;
  private boolean isStopped;

  ClosedLoop(SimulatedCluster cluster, AsyncKvClient kv, int callers) {
    this.cluster = cluster;
    this.kv = kv;
    for (; active < callers; active++) {
      get("key" + active);
    }
  }

  /** Runs the callers for this time, and returns the latencies of their gets. */
  static CallWaits run(SimulatedCluster cluster, AsyncKvClient kv, int callers, Duration time) {
    ClosedLoop loop = new ClosedLoop(cluster, kv, callers);
    cluster.advance(time);
    return loop.finish();
  }

  private void get(String key) {
    long start = cluster.loop().now();
    var unused =
        kv.get(key)
            .whenComplete(
                (result, failure) -> {
                  waits.add(cluster.loop().now() - start);
                  failed += failure == null ? 0 : 1;
                  if (isStopped) {
                    active--;
                  } else {
                    get(key);
                  }
                });
  }

  /** Stops the callers, and returns the latencies of their gets. */
  CallWaits finish() {
    isStopped = true;
    cluster.runUntil("all gets have ended", () -> active == 0);
    return new CallWaits(waits, failed);
  }
}
