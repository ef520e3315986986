package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.MoveLimits;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that the cluster has lost one attempt at a write. It counts as lost once two quorum
 * probes through its member have overtaken it, with a pause between them. One probe proves little:
 * after an election or a stall, the probe and the write are answered in any order.
 *
 * <p>Used in gRPC's synchronization context, except for {@link #isLost}.
 */
public final class PendingWrite {
  private final int level;
  private boolean mayBeLost;
  private long untilProbe;
  private @Nullable Long probeDueAt; // earlier probes do not count; null until one is due
  private int electedTick = -1; // when a later term first had a leader; -1 before
  private boolean wasOvertaken;
  private volatile boolean isLost;

  private PendingWrite(int level, boolean mayBeLost) {
    this.level = level;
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

  /** Records a later term, and whether that has a leader. */
  public void leaderChanged(boolean hasLeader, TickClock clock) {
    mayBeLost = true;
    if (hasLeader && electedTick < 0) {
      electedTick = clock.now();
    }
  }

  /**
   * Records whether a login has met an election. Probes also overtake one that waits for its hash,
   * but a member with such a queue is not prompt.
   */
  public void loginMetElection(boolean hasMet, MemberHealth member, long startedAt) {
    mayBeLost = hasMet && member.signs().peek().isPromptSince(startedAt);
  }

  /** Returns whether the next leader has had its time to commit the write. */
  public boolean hasOutlastedElection(TickClock clock) {
    return electedTick >= 0 && clock.since(electedTick) >= Limits.ELECTION_TIMEOUT;
  }

  /**
   * Counts a tick, and returns whether the witness should get a quorum probe.
   *
   * @param waited the time since the write should have arrived
   */
  public boolean tick(long waited, MemberHealth witness) {
    if (!mayBeLost || isLost || waited < witness.limits().lostWrite(level)) {
      return false;
    }
    untilProbe -= TICK;
    if (probeDueAt != null && witness.isCurrentAt(probeDueAt)) {
      isLost = wasOvertaken;
      wasOvertaken = true;
      probeDueAt = null;
      untilProbe = Limits.doubled(MoveLimits.LOST_WRITE_PAUSE, 2 * level);
    } else if (probeDueAt == null && untilProbe <= 0) {
      probeDueAt = witness.clock().nanoTime();
    }
    return probeDueAt != null;
  }
}
