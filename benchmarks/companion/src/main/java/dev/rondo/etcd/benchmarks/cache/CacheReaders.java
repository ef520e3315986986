package dev.rondo.etcd.benchmarks.cache;

import dev.rondo.etcd.api.Bytes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Reads in several threads at the same time. Only the CPU time of the threads counts, so that other
 * load on the machine has less influence.
 */
final class CacheReaders {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Bytes[] keys; // in random order

  CacheReaders(Bytes[] keys) {
    this.keys = keys;
  }

  /** Returns the reads per second of all threads together. */
  double perSecond(Read read, Source source, int threads, Duration time)
      throws InterruptedException, ExecutionException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<Double>> rates = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        int start = i * (keys.length / threads);
        rates.add(pool.submit(() -> rate(read, source, start, time)));
      }
      double sum = 0;
      for (Future<Double> rate : rates) {
        sum += rate.get();
      }
      return sum;
    } finally {
      pool.shutdown();
    }
  }

  private double rate(Read read, Source source, int start, Duration time) {
    int steps = read == Read.ALL ? 1 : 64; // between two checks of the clock
    int index = start;
    long count = 0;
    long sum = 0;
    long began = System.nanoTime();
    long cpu = THREADS.getCurrentThreadCpuTime();
    while (System.nanoTime() - began < time.toNanos()) {
      for (int i = 0; i < steps; i++) {
        sum += read.of(source, keys[index]);
        index = index + 1 == keys.length ? 0 : index + 1;
      }
      count += steps;
    }
    if (sum < count) {
      throw new IllegalStateException("something was not found");
    }
    return count * 1e9 / (THREADS.getCurrentThreadCpuTime() - cpu);
  }
}
