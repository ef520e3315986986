package dev.rondo.etcd.balancer.limits;

/**
 * How long a member takes for a request that needs no work. Any thread may record a time, and a
 * lost update is harmless.
 */
public final class ResponseTime {
  private volatile long latest;
  private volatile long shortest = Long.MAX_VALUE;

  public void probeAnswered(long took) {
    latest = took;
    responded(took);
  }

  /** Records any other response. If that took longer, it may have been more work. */
  public void responded(long took) {
    if (took < latest) {
      latest = took;
    }
    if (took < shortest) {
      shortest = took;
    }
  }

  /** Returns the time of the latest probe, or of a quicker response since. */
  public long latest() {
    return latest;
  }

  /** Returns the time that the distance alone takes; 0 before the first response. */
  public long shortest() {
    return shortest == Long.MAX_VALUE ? 0 : shortest;
  }
}
