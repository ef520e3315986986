package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes conflicting transactions of the same connection take turns, in the order in which they
 * asked for a turn. Otherwise they would all try to commit at the same time, and all but one would
 * fail. Transactions that do not conflict do not wait for each other. Thread-safe.
 *
 * <p>Turns are only an optimization. Correctness depends solely on the comparisons in each commit.
 *
 * <p>A turn that ends with a commit hands its {@link CommittedKeys} to the turns that begin next,
 * but only to those that were already waiting when the commit was sent. For those, the commit is as
 * good as a linearizable read, even if their function then only reads or throws an exception.
 */
final class CommitTurns {
  /**
   * The maximum length of a turn. The limit keeps a transaction function that blocks from delaying
   * the waiting transactions for long.
   */
  private static final Duration MAX_TURN = Duration.ofSeconds(1);

  /**
   * How many turns in a row may skip their read. Another client can only commit if its read and its
   * commit both fit between two of our commits, and without a read in between there is hardly time.
   */
  private static final int MAX_INHERITED_IN_A_ROW = 7;

  private final Scheduler scheduler;

  // guarded by this
  private final NavigableMap<Long, Turn> turns = new TreeMap<>(); // waiting or running
  private long asked;

  /** One transaction's place in the queue. */
  static final class Turn {
    private final long number;
    private final Footprint footprint;
    private final List<Turn> followers =
        new ArrayList<>(); // turns waiting for this one; guarded by the CommitTurns
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile @Nullable CommittedKeys inherited;
    private int inheritedInARow; // including this turn; guarded by the CommitTurns

    private Turn(long number, Footprint footprint) {
      this.number = number;
      this.footprint = footprint;
    }

    /** Returns what the previous turn has committed, if this turn may use it instead of a read. */
    @Nullable CommittedKeys inherited() {
      return inherited;
    }

    boolean isRunning() {
      return begun.isDone() && !ended.isDone();
    }

    /** Returns a future that completes when the turn begins. It may complete on any thread. */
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

  /**
   * Requests a turn. The turn begins immediately, unless it conflicts with an earlier turn that has
   * not ended.
   */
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

  /** Returns the number of turns that have been requested so far. */
  synchronized long asked() {
    return asked;
  }

  /** Ends a turn, or withdraws it if it is still waiting. Calling this again has no effect. */
  void end(Turn turn) {
    end(turn, null, 0);
  }

  /**
   * Ends a turn after its commit.
   *
   * @param askedBefore the result of {@link #asked} before the commit was sent
   */
  void end(Turn turn, @Nullable CommittedKeys committed, long askedBefore) {
    List<Turn> free = new ArrayList<>();
    synchronized (this) {
      turns.remove(turn.number);
      for (Turn follower : turn.followers) {
        if (turns.containsKey(follower.number) && !follow(follower)) {
          if (follower.number < askedBefore && turn.inheritedInARow < MAX_INHERITED_IN_A_ROW) {
            follower.inherited = committed;
            follower.inheritedInARow = turn.inheritedInARow + 1;
          }
          free.add(follower);
        }
      }
      turn.followers.clear();
    }
    turn.ended.complete(true);
    free.forEach(this::begin);
  }

  /**
   * Makes {@code turn} wait for the most recent earlier turn that conflicts with it, and returns
   * false if there is none. Because each turn waits for only one other turn, ending a turn has to
   * recheck only a few others, however long the queue is.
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
    // Closing the connection discards this timer. The turn still ends, because the transaction then
    // fails at its next request.
    scheduler.unlessDone(turn.ended, MAX_TURN.toNanos(), () -> end(turn));
    turn.begun.complete(true);
  }
}
