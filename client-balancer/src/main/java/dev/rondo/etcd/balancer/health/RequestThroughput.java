package dev.rondo.etcd.balancer.health;

import java.time.Duration;

/**
 * Estimates how fast large requests arrive. The estimate shows how long a member may be quiet
 * because a request is still being sent to it.
 *
 * <p>Many threads record requests. Lost updates are harmless.
 */
public final class RequestThroughput {
  /**
   * Smaller requests fit into network buffers, so their timing says nothing about the throughput.
   */
  public static final int LARGE = 64 * 1024;

  /** The initial estimate: 1 Mbit/s. */
  private static final double INITIAL_RATE = 125_000 * LivenessSettings.TICK.toMillis() / 1e3;

  private static final int MARGIN = 3;
  private static final int MAX_TICKS = LivenessSettings.ticks(Duration.ofHours(1));
  private static final double WEIGHT = 1.0 / 4; // of a request that was faster than the estimate

  private volatile double bytesPerTick = INITIAL_RATE;
  private volatile long bytesInFlight;

  /** Sets the total size of the requests in flight on all connections. Called at each tick. */
  public void setBytesInFlight(long bytes) {
    bytesInFlight = bytes;
  }

  /**
   * Records that a request has arrived.
   *
   * @param bytes the size of the request
   * @param ticks how long the request took
   */
  public void requestArrived(int bytes, int ticks) {
    if (bytes < LARGE) {
      return;
    }
    double before = bytesPerTick;
    double seen = (double) Math.max(bytes, bytesInFlight) / Math.max(1, ticks);
    bytesPerTick = seen < before ? seen : before + WEIGHT * (seen - before);
  }

  /**
   * Resets the estimate, which may be wrong, because a member was found unresponsive with a large
   * request in flight.
   *
   * @param bytes the size of the request
   */
  public void requestLost(int bytes) {
    if (bytes >= LARGE) {
      bytesPerTick = INITIAL_RATE;
    }
  }

  /** Returns the number of ticks after which the requests in flight should have arrived. */
  public int ticksInFlight() {
    return (int) Math.min(MARGIN * bytesInFlight / bytesPerTick, MAX_TICKS);
  }
}
