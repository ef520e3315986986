package dev.rondo.etcd.benchmarks.failover;

import com.sun.management.OperatingSystemMXBean;
import dev.rondo.etcd.benchmarks.setup.ProcessorTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * How busy the processors were in a round, from 0 to 1.
 *
 * @param own with the processes of the benchmark, before the fault
 * @param healthy with all processes of the machine, in the same time
 * @param faulty with all processes, from the fault to the end of the round
 */
record ProcessorLoad(double own, double healthy, double faulty) {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /** Returns the load of the machine since the previous call. */
  static double takeLoad() {
    return SYSTEM.getCpuLoad();
  }

  /** Waits for {@code time}, and returns the load in it. */
  static ProcessorLoad during(Duration time) throws InterruptedException {
    ProcessorTime processes = ProcessorTime.ofBenchmark();
    Duration before = processes.total();
    var unused = takeLoad();
    Thread.sleep(time.toMillis());
    double used = processes.total().minus(before).toMillis();
    return new ProcessorLoad(
        used / time.toMillis() / SYSTEM.getAvailableProcessors(), takeLoad(), Double.NaN);
  }

  /** Adds the load since {@link #during} has returned. */
  ProcessorLoad withFault() {
    return new ProcessorLoad(own, healthy, takeLoad());
  }
}
