package dev.rondo.etcd.benchmarks.instances;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * What the process of a fleet has used.
 *
 * @param cpu the processor time since the process began
 * @param peakThreads the most threads at a time since the previous reading
 */
public record WorkerUsage(Duration cpu, int peakThreads) {
  static WorkerUsage read() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    int peak = threads.getPeakThreadCount();
    threads.resetPeakThreadCount();
    return new WorkerUsage(ProcessHandle.current().info().totalCpuDuration().orElseThrow(), peak);
  }

  /** Parses the result of {@link #toString}. */
  public static WorkerUsage parse(String line) {
    String[] words = line.split(" ", 2);
    return new WorkerUsage(Duration.parse(words[0]), Integer.parseInt(words[1]));
  }

  @Override
  public String toString() {
    return cpu + " " + peakThreads;
  }
}
