package dev.rondo.etcd.benchmarks.companion;

import java.lang.management.ManagementFactory;

/** Fills a companion cluster of one member, and prints how much heap it uses. */
public final class Heap {
  private Heap() {}

  /** Prints the heap in MiB. The argument is the number of keys, each with 256 B. */
  public static void main(String[] arguments) throws Exception {
    try (StartedCluster companion = StartedCluster.companion(1)) {
      try (StubCallers stubCallers = new StubCallers(companion.endpoints())) {
        stubCallers.put();
        long before = used();
        stubCallers.fill(Integer.parseInt(arguments[0]));
        System.out.println((used() - before) >> 20);
      }
    }
  }

  /** Returns the bytes in use after a garbage collection. */
  static long used() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
