package dev.rondo.etcd.benchmarks.load;

/**
 * What a client measured in one turn.
 *
 * @param elapsedNanos from the first request to the last response
 * @param cpuNanos the processor time of the client's whole process
 * @param p99Nanos the 99th percentile of the time of a call
 * @param jitNanos how long the JIT compiler worked; 0 for Go
 */
public record LoadReport(
    long calls, long elapsedNanos, long cpuNanos, long p99Nanos, long jitNanos) {
  /** Reads the response of a worker. */
  public static LoadReport parse(String text) {
    String[] numbers = text.split(" ", -1);
    return new LoadReport(
        Long.parseLong(numbers[0]),
        Long.parseLong(numbers[1]),
        Long.parseLong(numbers[2]),
        Long.parseLong(numbers[3]),
        Long.parseLong(numbers[4]));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return calls + " " + elapsedNanos + " " + cpuNanos + " " + p99Nanos + " " + jitNanos;
  }
}
