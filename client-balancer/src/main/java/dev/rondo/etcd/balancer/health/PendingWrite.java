package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the cluster has lost one attempt of a write. A follower forwards writes to the
 * leader, and if a forwarded write is dropped, etcd responds only after its own timeout of 7 s. A
 * login also goes through the leader, so it can be lost in the same way.
 *
 * <p>An overdue write counts as lost once two later quorum probes through the same member have been
 * answered, with a delay between them. One probe would prove little, because after an election or a
 * stall, the probe and the write may be answered in either order.
 *
 * <p>Used in gRPC's synchronization context, except for {@link #isLost}.
 */
public final class PendingWrite {
  private final int level;
  private boolean mayBeLost;
  private long untilProbe;
  // Only probes that start after this time count. Null while no probe is due.
  private @Nullable Long probeDueAt;
  private int electedTick = -1; // the tick at which a new leader was first seen, or -1
  private boolean wasOvertaken;
  private volatile boolean isLost;

  private PendingWrite(int level, boolean mayBeLost) {
    this.level = level;
    this.mayBeLost = mayBeLost;
  }

  /**
   * Creates the state for an attempt that is harmless to retry. It can count as lost even without
   * an election.
   *
   * @param losses how many earlier attempts of the same call were considered lost
   */
  public static PendingWrite lostAtAnyTime(int losses) {
    return new PendingWrite(losses, true);
  }

  /**
   * Creates the state for an attempt that is costly to give up, for example because its outcome
   * would be unknown. It gets four times as long, and can count as lost only if the leader changes.
   *
   * @param losses how many earlier attempts of the same call were considered lost
   */
  public static PendingWrite lostWithLeaderOnly(int losses) {
    return new PendingWrite(losses + 1, false);
  }

  /** Returns whether the attempt is considered lost. May be called on any thread. */
  public boolean isLost() {
    return isLost;
  }

  /** Records that a new Raft term has begun, and whether that term already has a leader. */
  public void leaderChanged(boolean hasLeader, TickClock clock) {
    mayBeLost = true;
    if (hasLeader && electedTick < 0) {
      electedTick = clock.now();
    }
  }

  /**
   * If this attempt is a login, updates whether it can count as lost. There must have been an
   * election since the login started, and the login's member must answer status probes promptly.
   *
   * <p>The second condition tells a lost login from a login that is only queued for password
   * hashing. In both cases, later quorum probes are answered before the login. But a member with
   * such a queue is slow to answer status probes.
   *
   * @param hasMet whether there has been an election since the login started
   */
  public void loginMetElection(boolean hasMet, MemberHealth member, long startedAt) {
    mayBeLost = hasMet && member.liveness().peek().isPromptSince(startedAt);
  }

  /**
   * Returns whether a new leader has been in office for an election timeout, which is enough time
   * to commit the write if that leader has it.
   */
  public boolean hasOutlastedElection(TickClock clock) {
    return electedTick >= 0 && clock.since(electedTick) >= Limits.ELECTION_TIMEOUT;
  }

  /**
   * Advances the check by one tick, and returns whether {@code probed} should get a quorum probe.
   *
   * @param waited the write's age minus the extra time for uploads
   * @param probed the member whose probes are compared with the write. This is the write's own
   *     member, unless that member's connection accepts no more probes
   */
  public boolean tick(long waited, MemberHealth probed) {
    if (!mayBeLost || isLost || waited < probed.limits().lostWrite(level)) {
      return false;
    }
    untilProbe -= TICK;
    if (probeDueAt != null && probed.isCurrentAt(probeDueAt)) {
      isLost = wasOvertaken;
      wasOvertaken = true;
      probeDueAt = null;
      untilProbe = Limits.doubled(FailoverLimits.LOST_WRITE_PROBE_DELAY, 2 * level);
    } else if (probeDueAt == null && untilProbe <= 0) {
      probeDueAt = probed.clock().nanoTime();
    }
    return probeDueAt != null;
  }
}
