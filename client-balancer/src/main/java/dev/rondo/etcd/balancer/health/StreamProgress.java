package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.limits.Limits;

/**
 * How far one stream has come, compared with the other responses of its connection. Behind a
 * balancer of requests, a heartbeat says nothing about the member that serves the stream.
 *
 * <p>Messages are recorded on any thread. The rest runs in gRPC's synchronization context.
 */
public final class StreamProgress {
  private volatile long revision;

  private long target; // the revision to reach
  private long behindFor = -TICK; // negative until the next target is set
  private long stillFor;
  private long revisionAtLastTick;

  /** Records the revision in the header of a message. Called one at a time. */
  public void received(long headerRevision) {
    if (headerRevision > revision) {
      revision = headerRevision;
    }
  }

  /** Returns whether any message has had a revision. */
  public boolean hasBegun() {
    return revision > 0;
  }

  /** Returns the highest revision that the member of the stream has shown. */
  public long revision() {
    return revision;
  }

  /**
   * Counts a tick.
   *
   * @param latest the highest revision in any response
   * @param canAsk whether the server would answer a progress request. If not, the stream is never
   *     behind
   */
  public void tick(long latest, boolean canAsk) {
    long reached = revision;
    behindFor += TICK;
    if (behindFor == 0) {
      target = latest;
    }
    stillFor = behindFor <= 0 || reached > revisionAtLastTick ? 0 : stillFor + TICK;
    revisionAtLastTick = reached;
    if (behindFor >= 0 && reached >= Math.min(target, latest)) { // a restore lowers the latest
      behindFor =
          behindFor == 0
              ? -TICK
              : -Limits.PROGRESS_REQUEST_INTERVAL; // a pause between progress requests
    } else if (!canAsk) {
      behindFor = -TICK;
    }
  }

  /**
   * Returns whether to request progress now. A healthy member may be a moment behind the first
   * time.
   */
  public boolean isRequestDue() {
    return behindFor > 0
        && (Long.bitCount(behindFor / TICK) == 1 || behindFor % Limits.REPEAT == 0);
  }

  /**
   * Returns for how long the stream has been behind without reason; -1 if it is not. One that
   * advances gets seconds, because this client may be what holds it up.
   */
  public long stuckFor() {
    return behindFor < 0 ? -1 : Math.max(stillFor, behindFor - Limits.STALE_AFTER);
  }

  /** Returns whether the stream has been behind for seconds. */
  public boolean isStale() {
    return behindFor >= Limits.STALE_AFTER;
  }
}
