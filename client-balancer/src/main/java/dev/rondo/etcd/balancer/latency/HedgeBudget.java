package dev.rondo.etcd.balancer.latency;

import java.util.function.LongSupplier;

/**
 * Limits the requests that late reads cause: their copies, and probes that find no slow member. So
 * a cluster that is slow as a whole gets little more to do. Used in gRPC's synchronization context.
 */
public final class HedgeBudget {
  private static final int READS_PER_REQUEST = 25;
  private static final int MAX_BURST = 20;

  private final LongSupplier reads;
  private long spentReads;

  /**
   * Creates an empty budget.
   *
   * @param reads returns the number of successful reads so far
   */
  public HedgeBudget(LongSupplier reads) {
    this.reads = reads;
  }

  /** Returns whether there is enough for one request. */
  public boolean allowsRequest() {
    return savedReads() >= READS_PER_REQUEST;
  }

  /** Returns whether more was spent than reads have earned. */
  public boolean isOverdrawn() {
    return savedReads() < 0;
  }

  /** Pays for requests, even if that overdraws the budget. */
  public void spend(int requests) {
    long saved = savedReads();
    spentReads = reads.getAsLong() - saved + (long) requests * READS_PER_REQUEST;
  }

  private long savedReads() {
    return Math.min(reads.getAsLong() - spentReads, MAX_BURST * READS_PER_REQUEST);
  }
}
