package dev.rondo.etcd.benchmarks;

import java.lang.management.ManagementFactory;

/** Measures the heap that this JVM still uses after a full garbage collection. */
public final class LiveHeap {
  private LiveHeap() {}

  /** Returns the used heap. Takes at least 0.3 s. */
  public static long bytes() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      Thread.sleep(100); // gives time to threads that clean up after a collection
      System.gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
