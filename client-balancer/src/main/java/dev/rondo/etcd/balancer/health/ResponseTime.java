package dev.rondo.etcd.balancer.health;

/**
 * Tracks how long a member takes to answer a request that involves almost no work, such as a probe.
 * Any thread may record a time. There is no locking, because a lost update is harmless.
 */
public final class ResponseTime {
  private volatile long latest;
  private volatile long shortest = Long.MAX_VALUE;

  public void probeAnswered(long took) {
    latest = took;
    responded(took);
  }

  /**
   * Records the duration of a request other than a probe. It can only lower the estimates, because
   * a request that took longer may simply have involved more work.
   */
  public void responded(long took) {
    if (took < latest) {
      latest = took;
    }
    if (took < shortest) {
      shortest = took;
    }
  }

  /** Returns the duration of the latest probe, or of a faster request that has completed since. */
  public long latest() {
    return latest;
  }

  /**
   * Returns the shortest duration so far, which approximates the network round-trip time, or 0
   * before the first response.
   */
  public long shortest() {
    return shortest == Long.MAX_VALUE ? 0 : shortest;
  }
}
