package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.time.Duration;

/**
 * The evidence that the cluster has lost one attempt at a write. It counts as lost once two quorum
 * probes through its member have overtaken it, with a pause between them. One probe proves little:
 * after an election or a stall, the probe and the write are answered in any order.
 *
 * <p>Used in gRPC's synchronization context, except for {@link #isLost}.
 */
public final class PendingWrite {
  /** The factor by which all times grow from one level of patience to the next. */
  private static final int GROWTH = 4;

  private static final int MAX_LEVEL = 4;
  private static final int PAUSE_TICKS = LivenessSettings.ticks(Duration.ofMillis(150));

  private final int level;
  private boolean mayBeLost;
  private int probeDueAt = -1; // earlier probes do not count; -1 until the write is overdue
  private int electedAt = -1; // the tick in which a later term first had a leader; -1 before
  private boolean wasOvertaken;
  private volatile boolean isLost;

  private PendingWrite(int level, boolean mayBeLost) {
    this.level = Math.min(level, MAX_LEVEL);
    this.mayBeLost = mayBeLost;
  }

  /**
   * Returns the state of an attempt whose retry is harmless.
   *
   * @param losses how many attempts of the call were taken for lost
   */
  public static PendingWrite lostAtAnyTime(int losses) {
    return new PendingWrite(losses, true);
  }

  /**
   * Returns the state of an attempt whose end may leave the outcome unknown. It gets more time, and
   * counts as lost only if the leader changes.
   *
   * @param losses how many attempts of the call were taken for lost
   */
  public static PendingWrite lostWithLeaderOnly(int losses) {
    return new PendingWrite(losses + 1, false);
  }

  /** Returns whether the attempt was taken for lost. Called on any thread. */
  public boolean isLost() {
    return isLost;
  }

  public void leaderChanged() {
    mayBeLost = true;
  }

  /** Records that a later term has a leader. */
  public void leaderElected(int now) {
    if (electedAt < 0) {
      electedAt = now;
    }
  }

  /** Returns the ticks since a later term has had a leader; -1 if there is none. */
  public int ticksSinceElection(int now) {
    return electedAt < 0 ? -1 : now - electedAt;
  }

  /** Returns whether probes should decide about a write that has waited for {@code age} ticks. */
  public boolean isOverdue(int age, int slowReadTicks) {
    return mayBeLost && !isLost && age >= scaled(slowReadTicks / GROWTH);
  }

  /**
   * Counts a tick in which the write is overdue.
   *
   * @param probeStart the tick in which the latest successful probe began
   */
  public void tick(int now, int probeStart) {
    if (probeDueAt < 0) {
      probeDueAt = now;
    } else if (probeStart >= probeDueAt) {
      isLost = wasOvertaken;
      wasOvertaken = true;
      probeDueAt = now + (int) scaled(PAUSE_TICKS);
    }
  }

  public boolean isProbeDue(int now) {
    return now >= probeDueAt;
  }

  private double scaled(int ticks) {
    return ticks * Math.pow(GROWTH, level);
  }
}
