package dev.rondo.etcd.benchmarks.setup;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reads the processor time of processes that this JVM has started, in steps of up to 10 ms. */
public final class ProcessorTime {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(60);
  private static final Duration IDLE_USE = Duration.ofMillis(10); // in one interval
  private static final int MAX_POLLS = 100;

  private final List<ProcessHandle> processes;

  private ProcessorTime(List<ProcessHandle> processes) {
    this.processes = processes;
  }

  /** Selects the processes that have been started so far. */
  public static ProcessorTime ofChildren() {
    return new ProcessorTime(ProcessHandle.current().descendants().toList());
  }

  /** Selects this JVM and the processes that it has started so far. */
  public static ProcessorTime ofBenchmark() {
    ProcessHandle own = ProcessHandle.current();
    return new ProcessorTime(Stream.concat(Stream.of(own), own.descendants()).toList());
  }

  /** Returns the sum since the processes began. */
  public Duration total() {
    return processes.stream().map(ProcessorTime::of).reduce(Duration.ZERO, Duration::plus);
  }

  private static Duration of(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Waits until the processes are nearly idle, but only for some seconds. */
  public void awaitIdle() throws InterruptedException {
    for (int i = 0; i < MAX_POLLS; i++) {
      Duration before = total();
      Thread.sleep(POLL_INTERVAL.toMillis());
      if (total().minus(before).compareTo(IDLE_USE) <= 0) {
        return;
      }
    }
  }
}
