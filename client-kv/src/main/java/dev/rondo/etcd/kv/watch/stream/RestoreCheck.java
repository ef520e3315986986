package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects a restore from a backup when watches are created. After a restore, revisions start again
 * from a lower one, and etcd silently lets a watch wait for a future revision. A member that lags
 * behind looks the same. So this class reads through a quorum, and the {@link RestoreDetector}
 * evaluates the response. Accessed only by tasks of the {@link WatchManager}.
 */
final class RestoreCheck {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(4);

  private final WatchManager manager;
  private final Backoff backoff;
  private final Set<ResumableWatch> unchecked = new LinkedHashSet<>(); // one reads for all
  private final Set<ResumableWatch> doubted = new LinkedHashSet<>(); // their member is behind
  // Their member has a lower term, and the read in flight may be answered by the store before it.
  private final Set<ResumableWatch> awaitingNextRead = new LinkedHashSet<>();
  private final List<Runnable> waiting = new ArrayList<>(); // until there is no doubt
  private boolean isReading; // or waits until it may read again

  RestoreCheck(WatchManager manager) {
    this.manager = manager;
    this.backoff = new Backoff(manager.calls().scheduler(), FIRST_PAUSE, MAX_PAUSE, 0.25);
  }

  /** Checks the header of the response with which a member created {@code watch}. */
  void created(ResumableWatch watch, ResponseHeader header) {
    RestoreDetector.StorePosition seen = manager.calls().history().latest();
    long had = watch.next() - 1;
    boolean isBehind = header.revision().value() < had && had <= seen.revision();
    boolean isTermConfirmed = header.raftTerm() == seen.term();
    boolean isTermLower = header.raftTerm() != 0 && header.raftTerm() < seen.term();
    if (isBehind || isTermLower) {
      doubted.add(watch);
    }
    if (isTermLower) {
      awaitingNextRead.add(watch);
    }
    if (isBehind || !isTermConfirmed) {
      unchecked.add(watch);
      if (!isReading) {
        read();
      }
    }
  }

  /** Returns whether the member of this watch may serve a restored store. Its changes must wait. */
  boolean doubts(ResumableWatch watch) {
    return doubted.contains(watch);
  }

  /**
   * Runs {@code then} once there is no doubt. If the store was replaced, watches know it by then.
   */
  void whenCertain(Runnable then) {
    waiting.add(then);
    releaseIfCertain();
  }

  private void releaseIfCertain() {
    if (doubted.isEmpty()) {
      List<Runnable> released = List.copyOf(waiting);
      waiting.clear();
      released.forEach(Runnable::run);
    }
  }

  /** Reads a key of the first watch, which the user may read if that watch is allowed. */
  private void read() {
    unchecked.removeIf(ResumableWatch::isOver);
    doubted.retainAll(unchecked);
    awaitingNextRead.clear();
    isReading = !unchecked.isEmpty();
    if (isReading) {
      ResumableWatch first = unchecked.iterator().next();
      var read = WatchManager.reader(manager.calls()).readAnyKey(first.range().firstKey());
      manager.whenDone(read, (done, failure) -> finished(first, failure));
    }
    releaseIfCertain();
  }

  private void finished(ResumableWatch first, @Nullable Throwable failure) {
    if (failure == null) {
      backoff.reset();
      doubted.retainAll(awaitingNextRead);
      unchecked.retainAll(doubted);
      read();
      return;
    }
    if (!(failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER)) {
      doubted.remove(first); // it would wait forever
      releaseIfCertain();
    }
    manager.tasks().after(backoff.next(), () -> readAfter(first));
  }

  /** Lets the other watches read first, because this one alone may have no permission. */
  private void readAfter(ResumableWatch failed) {
    unchecked.remove(failed);
    unchecked.add(failed);
    read();
  }
}
