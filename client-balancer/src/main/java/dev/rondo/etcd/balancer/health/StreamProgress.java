package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

/**
 * Detects a stuck watch stream behind an L7 load balancer, by comparing the stream's revision with
 * the highest revision in other responses. The watch heartbeat does not help there, because it may
 * be routed to a different member than the stream.
 *
 * <p>A stream can also get stuck while it replays past changes, although its revision is the latest
 * one. The stream's owner therefore reports when it {@linkplain #expectMessage expects a message}.
 *
 * <p>Messages may be recorded on any thread. Everything else runs in gRPC's synchronization
 * context.
 */
public final class StreamProgress {
  private volatile long revision;
  private volatile boolean isMessageExpected;
  private long expectedFor;

  private long target; // the revision that the stream has to reach
  private long behindFor = -TICK; // negative until the next target is set
  private long stillFor;
  private long revisionAtLastTick;

  /** Records the revision in the header of a message. Must not be called concurrently. */
  public void received(long headerRevision) {
    if (isMessageExpected) {
      isMessageExpected = false;
    }
    if (headerRevision > revision) {
      revision = headerRevision;
    }
  }

  /** Records that the stream is stuck unless a message arrives soon. Called on any thread. */
  public void expectMessage() {
    isMessageExpected = true;
  }

  /** Returns whether the stream has received a message with a revision. */
  public boolean hasBegun() {
    return revision > 0;
  }

  /** Returns the highest revision that the stream's member has reported on this stream. */
  public long revision() {
    return revision;
  }

  /**
   * Updates the stream's state for one tick.
   *
   * @param latest the highest revision that the client has seen in any response
   * @param canAsk whether the server would answer a progress request. If not, the stream never
   *     counts as lagging
   */
  public void tick(long latest, boolean canAsk) {
    expectedFor = isMessageExpected ? expectedFor + TICK : 0;
    long reached = revision;
    behindFor += TICK;
    if (behindFor == 0) {
      target = latest;
    }
    stillFor = behindFor <= 0 || reached > revisionAtLastTick ? 0 : stillFor + TICK;
    revisionAtLastTick = reached;
    // A restore from a backup can lower the latest revision below the target.
    if (behindFor >= 0 && reached >= Math.min(target, latest)) {
      behindFor =
          behindFor == 0
              ? -TICK
              : -Limits.PROGRESS_REQUEST_INTERVAL; // limits the rate of progress requests
    } else if (!canAsk) {
      behindFor = -TICK;
    }
  }

  /**
   * Returns whether to send a progress request now. A request is due when the lag has lasted 1, 2,
   * 4, 8 and so on ticks. In addition, one is due at each full second of the lag. One request is
   * not enough, because even a healthy member may briefly be behind when it answers.
   */
  public boolean isRequestDue() {
    return behindFor > 0
        && (Long.bitCount(behindFor / TICK) == 1 || behindFor % Limits.REPEAT == 0);
  }

  /**
   * Returns how long the stream counts as having been stuck, or -1 if it is not stuck. A stream
   * lags until it reaches its target, which is the highest revision that the client had seen when
   * the lag began.
   *
   * <p>The result is the longer of two times: the time since the stream last advanced, and the
   * duration of the lag minus {@link Limits#STALE_AFTER}. A stream that keeps advancing thus gets
   * that long to catch up, because this client may be the bottleneck. An expected message gets the
   * same time, because the member may be busy scanning its history.
   */
  public long stuckFor() {
    long lagging = behindFor < 0 ? -1 : Math.max(stillFor, behindFor - Limits.STALE_AFTER);
    return Math.max(lagging, expectedFor - Limits.STALE_AFTER);
  }

  /** Returns whether the stream has been lagging for at least {@link Limits#STALE_AFTER}. */
  public boolean isStale() {
    return behindFor >= Limits.STALE_AFTER;
  }
}
