package dev.rondo.etcd.balancer.latency;

/**
 * The quickest among a number of reads in a row, which is likely to be small and not to have
 * queued. One thread adds reads, and another one uses the result.
 */
final class QuickestRead {
  private final int among;
  private int reads;
  private long quickestSoFar = Long.MAX_VALUE;
  private volatile long nanos;

  QuickestRead(int among) {
    this.among = among;
  }

  void add(long readNanos) {
    quickestSoFar = Math.min(quickestSoFar, readNanos);
    if (++reads >= among) {
      nanos = quickestSoFar;
      quickestSoFar = Long.MAX_VALUE;
      reads = 0;
    }
  }

  /** Returns the time of the quickest read in the latest complete row; 0 if there is none. */
  long nanos() {
    return nanos;
  }

  void forget() {
    nanos = 0;
  }
}
