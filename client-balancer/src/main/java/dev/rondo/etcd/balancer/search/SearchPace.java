package dev.rondo.etcd.balancer.search;

import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Says when the next try to find a member is due. Each try costs a healthy member a handshake, and
 * all clients miss the same member at the same time. So a few tries follow each other at once, and
 * then the pauses double. Confined to one thread.
 */
final class SearchPace {
  private static final int QUICK_TRIES = 5;
  private static final int SLOW_TRIES = 4;

  /** So many tries all miss one member of three once in 440 times. */
  private static final int EAGER_TRIES = 15;

  /** A quick try that takes longer may have met a frozen member, and the next does not wait. */
  private static final Duration QUICK_PAUSE = Duration.ofMillis(250);

  private static final Duration FIRST_SLOW_PAUSE = Duration.ofSeconds(1);

  /** The bound for a balancer that closes connections as fast as they are found. */
  private static final int MAX_BURST = 30;

  /** After a burst, each further try has to be earned by this time. */
  private static final Duration TIME_PER_TRY = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private int tries; // since the last restart
  private int quickTries = QUICK_TRIES;
  private long lastAt; // the latest try or restart
  private double jitter = 1;
  private long earnedAt; // when all tries so far will have been earned

  SearchPace(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.lastAt = scheduler.nanoTime();
    this.earnedAt = lastAt;
  }

  /** Begins again with the quick tries. */
  void restart() {
    tries = 0;
  }

  /** Sets whether more quick tries are allowed than usual. */
  void setEager(boolean isEager) {
    quickTries = isEager ? EAGER_TRIES : QUICK_TRIES;
  }

  /** Begins again with the shortest pause after the quick tries. */
  void restartSlowly() {
    tries = QUICK_TRIES;
    beginPause();
  }

  /**
   * Records the start of a try.
   *
   * @param counts false for an address that was never tried, which says nothing about the others
   */
  void tryStarted(boolean counts) {
    long now = scheduler.nanoTime();
    earnedAt = (earnedAt - now > 0 ? earnedAt : now) + TIME_PER_TRY.toNanos();
    tries += counts ? 1 : 0;
    beginPause();
  }

  private void beginPause() {
    lastAt = scheduler.nanoTime();
    jitter = 0.75 + scheduler.random().nextDouble() / 2;
  }

  boolean isQuick() {
    return tries < quickTries;
  }

  /** Returns whether the tries are used up that an endpoint gets if it shows only one member. */
  boolean isExhausted() {
    return tries >= QUICK_TRIES + SLOW_TRIES;
  }

  /**
   * Returns the time until the next try, if that is a quick one.
   *
   * @param usual the time that a try should get. It grows when many clients start at once
   */
  Duration untilQuickTry(boolean isTryInFlight, Duration usual) {
    return until(isTryInFlight ? Durations.max(QUICK_PAUSE, usual.multipliedBy(2)) : usual);
  }

  /** Returns the time until the next try, if that is a slow one. */
  Duration untilSlowTry(Duration maxPause) {
    Duration doubled = FIRST_SLOW_PAUSE.multipliedBy(1L << Math.min(tries - quickTries, 16));
    long nanos = Durations.min(doubled, maxPause).toNanos();
    return until(Duration.ofNanos((long) (nanos * jitter)));
  }

  private Duration until(Duration pause) {
    Duration unearned =
        scheduler.since(earnedAt).plus(TIME_PER_TRY.multipliedBy(MAX_BURST - 1)).negated();
    return Collections.max(List.of(Duration.ZERO, pause.minus(scheduler.since(lastAt)), unearned));
  }
}
