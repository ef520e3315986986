package dev.rondo.etcd.balancer.search;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.SearchLimits;

/**
 * Says when the next try to find a member is due. Each try costs a healthy member a handshake, and
 * all clients miss the same member at the same time. So a few tries follow each other at once, and
 * then the pauses double. Confined to one thread.
 */
final class SearchPace {
  private final Scheduler scheduler;
  private final Budget budget;
  private int tries; // since the last restart
  private long missingLeader; // 0 unless the leader works, and is not connected
  private long lastAt; // the latest try or restart
  private double jitter = 1;

  SearchPace(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.lastAt = scheduler.nanoTime();
    this.budget = new Budget(SearchLimits.TRIES, scheduler::nanoTime);
  }

  /** Begins again with the quick tries. */
  void restart() {
    tries = 0;
  }

  /** Writes that go to a follower wait when that fails, so the leader is worth more tries. */
  void setMissingLeader(long id) {
    if (id != 0 && id != missingLeader) {
      restart();
    }
    missingLeader = id;
  }

  private int quickTries() {
    return missingLeader != 0 ? SearchLimits.EAGER_TRIES : SearchLimits.QUICK_TRIES;
  }

  /** Begins again with the shortest pause after the quick tries. */
  void restartSlowly() {
    tries = SearchLimits.QUICK_TRIES;
    beginPause();
  }

  /**
   * Records the start of a try.
   *
   * @param counts false for an address that was never tried, which says nothing about the others
   */
  void tryStarted(boolean counts) {
    budget.spend(1);
    tries += counts ? 1 : 0;
    beginPause();
  }

  private void beginPause() {
    lastAt = scheduler.nanoTime();
    jitter = 0.75 + scheduler.random().nextDouble() / 2;
  }

  boolean isQuick() {
    return tries < quickTries();
  }

  /**
   * Returns whether the tries should have met each of so many members, but for a chance below 1 %.
   */
  boolean hasTriedEachOf(int members) {
    return tries >= SearchLimits.QUICK_TRIES * members;
  }

  /** Returns whether the pauses have stopped growing, which takes about a minute. */
  boolean isSlowest() {
    return slowPause() >= Limits.IDLE;
  }

  private long slowPause() {
    return Limits.doubled(SearchLimits.FIRST_SLOW_PAUSE, tries - quickTries());
  }

  /** Returns whether the tries are used up that an endpoint gets if it shows only one member. */
  boolean isExhausted() {
    return tries >= SearchLimits.MAX_TRIES;
  }

  /**
   * Returns the time until the next try, if that is a quick one.
   *
   * @param usual the time that a try should get. It grows when many clients start at once
   */
  long untilQuickTry(boolean isTryInFlight, long usual) {
    return until(isTryInFlight ? Math.max(SearchLimits.QUICK_PAUSE, 2 * usual) : usual);
  }

  /** Returns the time until the next try, if that is a slow one. */
  long untilSlowTry(long maxPause) {

    return until((long) (Math.min(slowPause(), maxPause) * jitter));
  }

  private long until(long pause) {
    return Math.max(lastAt + pause - scheduler.nanoTime(), budget.untilToken());
  }
}
