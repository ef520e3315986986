package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Starts bursts of calls at a fixed rate on simulated time, regardless of how long earlier calls
 * take.
 *
 * <p>With batching, most bursts become three requests, so round robin would send all batches to the
 * same member. To prevent that, a random number of extra calls is made between the bursts.
 */
final class SteadyBursts {
  static final int LARGEST = 12;
  private static final Duration PAUSE = Duration.ofMillis(40);

  private final SimulatedCluster cluster;
  // Separate from the simulation's random generator, whose sequence depends on what the client
  // does.
  private final Random sizes;
  private final Function<String, CompletableFuture<?>> call;
  private final List<Long> waits = new ArrayList<>(); // in nanoseconds
  private int begun;
  private int failed;

  /** Creates a load generator that starts each call by passing a new key to {@code call}. */
  SteadyBursts(SimulatedCluster cluster, long seed, Function<String, CompletableFuture<?>> call) {
    this.cluster = cluster;
    this.sizes = new Random(seed);
    this.call = call;
  }

  void runFor(Duration time) {
    for (long i = time.dividedBy(PAUSE); i > 0; i--) {
      cluster.advance(PAUSE.dividedBy(2));
      begin(sizes.nextInt(3));
      cluster.advance(PAUSE.dividedBy(2));
      begin(1 + sizes.nextInt(LARGEST));
    }
  }

  private void begin(int calls) {
    long start = cluster.loop().now();
    for (int i = 0; i < calls; i++) {
      var unused =
          call.apply("key-" + begun++)
              .whenComplete(
                  (result, failure) -> {
                    waits.add(cluster.loop().now() - start);
                    failed += failure == null ? 0 : 1;
                  });
    }
  }

  /** Waits until all calls have finished, and returns their latencies. */
  CallWaits finish() {
    cluster.runUntil("all calls have ended", () -> waits.size() == begun);
    return new CallWaits(waits, failed);
  }
}
