package dev.rondo.etcd.balancer.health;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * How far one stream has come, compared with the other responses of its connection. Behind a
 * balancer of requests, a heartbeat says nothing about the member that serves the stream.
 *
 * <p>Messages are recorded, and {@link #currentAt} is read, on any thread. The rest runs in gRPC's
 * synchronization context.
 */
public final class StreamProgress {
  private static final int STALE_TICKS = LivenessSettings.ticks(Duration.ofSeconds(2));

  /** A stream that needed a request to show its progress gets no other one for this long. */
  private static final int PAUSE_TICKS = LivenessSettings.ticks(Duration.ofMillis(500));

  private volatile long revision;
  private volatile OptionalLong currentAt = OptionalLong.empty();
  private long target; // the revision to reach
  private OptionalLong targetTime = OptionalLong.empty(); // all before it is in the target
  private int behindSince = -1; // -1 while the stream has reached the target
  private int advancedAt;
  private long revisionAtLastTick;
  private int nextTargetAt;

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

  /** Returns the latest time at which the member of the stream had all changes of the cluster. */
  public OptionalLong currentAt() {
    return currentAt;
  }

  /**
   * Counts a tick.
   *
   * @param latest the highest revision in any response
   * @param confirmedAt a time before which no change is missing from that revision, if one is known
   */
  public void tick(int now, long latest, OptionalLong confirmedAt) {
    long reached = revision;
    if (behindSince < 0 && now >= nextTargetAt) {
      target = latest;
      targetTime = confirmedAt;
      behindSince = now;
      advancedAt = now;
    }
    advancedAt = reached > revisionAtLastTick ? now : advancedAt;
    revisionAtLastTick = reached;
    if (behindSince >= 0 && reached >= Math.min(target, latest)) { // a restore lowers the latest
      nextTargetAt = behindSince == now ? now : now + PAUSE_TICKS;
      behindSince = -1;
      currentAt = targetTime.isPresent() ? targetTime : currentAt;
    }
  }

  /** Stops comparing, because the stream can no longer show its progress. */
  public void stopComparing() {
    behindSince = -1;
  }

  /** Returns for how many ticks the stream has not reached a revision; -1 if it has. */
  public int behindTicks(int now) {
    return behindSince < 0 ? -1 : now - behindSince;
  }

  /**
   * Returns for how many ticks the stream has been behind without reason; -1 if it is not. One that
   * advances gets seconds, because this client may be what holds it up.
   */
  public int stuckTicks(int now) {
    return behindSince < 0 ? -1 : Math.max(now - advancedAt, now - behindSince - STALE_TICKS);
  }

  /** Returns whether the stream has been behind for seconds. */
  public boolean isStale(int now) {
    return behindTicks(now) >= STALE_TICKS;
  }
}
