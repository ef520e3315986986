package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the transactions of one connection that conflict take turns, in the order in which they
 * asked. Otherwise all of them would commit, and all but one would fail. Safe for use by many
 * threads.
 *
 * <p>Turns only save work. It is the comparisons of a commit that keep it correct.
 */
final class CommitTurns {
  /** A turn ends after this time, so that code that blocks does not hold up the others for long. */
  private static final Duration MAX_TURN = Duration.ofSeconds(1);

  private final Scheduler scheduler;

  // guarded by this
  private final NavigableMap<Long, Turn> turns = new TreeMap<>(); // that have not ended, by number
  private long asked;

  /** The place of one transaction. */
  static final class Turn {
    private final long number;
    private final Footprint footprint;
    private final List<Turn> followers =
        new ArrayList<>(); // that wait for this one; guarded as all turns
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private Turn(long number, Footprint footprint) {
      this.number = number;
      this.footprint = footprint;
    }

    boolean isRunning() {
      return begun.isDone() && !ended.isDone();
    }

    /** Returns a future that completes when the turn begins, on any thread. */
    CompletableFuture<Boolean> begun() {
      return begun;
    }
  }

  private CommitTurns(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  static CommitTurns of(Calls calls) {
    return calls.shared(CommitTurns.class, () -> new CommitTurns(calls.scheduler()));
  }

  /** Returns a turn that has begun, unless an earlier one conflicts with it. */
  Turn ask(Footprint footprint) {
    Turn turn;
    boolean isFree;
    synchronized (this) {
      turn = new Turn(asked++, footprint);
      turns.put(turn.number, turn);
      isFree = !follow(turn);
    }
    if (isFree) {
      begin(turn);
    }
    return turn;
  }

  /** Ends a turn, or the wait for it. Ending it again does nothing. */
  void end(Turn turn) {
    List<Turn> free = new ArrayList<>();
    synchronized (this) {
      turns.remove(turn.number);
      for (Turn follower : turn.followers) {
        if (turns.containsKey(follower.number) && !follow(follower)) {
          free.add(follower);
        }
      }
      turn.followers.clear();
    }
    turn.ended.complete(true);
    free.forEach(this::begin);
  }

  /**
   * Has a turn wait for the last earlier one that conflicts with it; returns false if there is
   * none. So the end of a turn concerns few others, however long the queue is.
   */
  private boolean follow(Turn turn) {
    for (Turn earlier : turns.headMap(turn.number, false).descendingMap().values()) {
      if (turn.footprint.conflictsWith(earlier.footprint)) {
        earlier.followers.add(turn);
        return true;
      }
    }
    return false;
  }

  private void begin(Turn turn) {
    // A close drops the timer, but ends the transaction at its next call.
    scheduler.unlessDone(turn.ended, MAX_TURN.toNanos(), () -> end(turn));
    turn.begun.complete(true);
  }
}
