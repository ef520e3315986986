package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.SearchLimits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;

/**
 * The backoff between the connection attempts (<em>tries</em>) of a {@link MemberSearch}.
 *
 * <p>Each try costs a healthy member a handshake, and when a member fails, all clients search for
 * it at the same time. So only the first few tries follow each other quickly, and after that the
 * delay doubles with each try. Not thread-safe.
 */
final class SearchBackoff {
  private final Scheduler scheduler;
  private final Budget budget;
  private int tries; // since the last restart
  private long missingLeader; // the leader's ID if it works but is not connected; otherwise 0
  private long lastAt; // when the current delay started
  private double jitter = 1;

  SearchBackoff(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.lastAt = scheduler.nanoTime();
    this.budget = new Budget(SearchLimits.TRIES, scheduler::nanoTime);
  }

  /** Resets the backoff, so that the next tries are quick ones. */
  void restart() {
    tries = 0;
  }

  /**
   * Sets the ID of a leader that is not connected, or 0 for none. A missing leader gets more quick
   * tries, because writes have to go through a follower meanwhile, and are held up if that follower
   * fails.
   */
  void setMissingLeader(long id) {
    if (id != 0 && id != missingLeader) {
      restart();
    }
    missingLeader = id;
  }

  private int quickTries() {
    return missingLeader != 0 ? SearchLimits.QUICK_TRIES_FOR_LEADER : SearchLimits.QUICK_TRIES;
  }

  /** Resets the backoff to its shortest delay, but skips the quick tries. */
  void restartSlowly() {
    tries = SearchLimits.QUICK_TRIES;
    beginPause();
  }

  /**
   * Records the start of a try.
   *
   * @param counts whether the try increases the backoff. False for an address that has never been
   *     tried, because its result says nothing about the other addresses
   */
  void tryStarted(boolean counts) {
    budget.spend(1);
    tries += counts ? 1 : 0;
    beginPause();
  }

  private void beginPause() {
    lastAt = scheduler.nanoTime();
    jitter = 1 + SearchLimits.JITTER * (2 * scheduler.random().nextDouble() - 1);
  }

  boolean isQuick() {
    return tries < quickTries();
  }

  /**
   * Returns whether there have been enough tries to reach each of {@code members} members. The
   * chance of having missed a particular member is then small.
   */
  boolean hasTriedEachOf(int members) {
    return tries >= SearchLimits.QUICK_TRIES * members;
  }

  /** Returns whether the backoff has reached its maximum. */
  boolean isSlowest() {
    return slowPause() >= Limits.IDLE;
  }

  private long slowPause() {
    return Limits.doubled(SearchLimits.FIRST_BACKOFF, tries - quickTries());
  }

  /**
   * Returns whether the search has used all the tries that it spends on an endpoint that keeps
   * leading to the same member.
   */
  boolean isExhausted() {
    return tries >= SearchLimits.MAX_TRIES;
  }

  /**
   * Returns the nanoseconds until the next quick try.
   *
   * @param usual the time to allow for one try, in nanoseconds. It grows when many clients start at
   *     the same time
   */
  long untilQuickTry(boolean isTryInFlight, long usual) {
    return until(
        isTryInFlight
            ? Math.max(SearchLimits.QUICK_PAUSE, SearchLimits.OVERLAP_FACTOR * usual)
            : usual);
  }

  /** Returns the nanoseconds until the next try, once the quick tries are used up. */
  long untilSlowTry(long maxPause) {
    return until((long) (Math.min(slowPause(), maxPause) * jitter));
  }

  private long until(long pause) {
    return Math.max(lastAt + pause - scheduler.nanoTime(), budget.untilToken());
  }
}
