package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether etcd has been restored from a backup, when a member creates a watch.
 *
 * <p>After a restore, the revision is lower than before, and etcd silently lets a resumed watch
 * wait for a revision that is in the future again. But a member that is merely lagging also reports
 * a lower revision. To tell the two apart, this class sends a linearizable read, whose response
 * header the {@link RestoreDetector} evaluates.
 *
 * <p>Accessed only by tasks of the {@link WatchManager}.
 */
final class RestoreCheck {
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(4);

  private final WatchManager manager;
  private final Backoff backoff;

  /** The watches that need a check. One read checks all of them. */
  private final Set<ResumableWatch> unchecked = new LinkedHashSet<>();

  /** The watches whose member reported a lower revision or Raft term than the client has seen. */
  private final Set<ResumableWatch> suspected = new LinkedHashSet<>();

  // The watches whose member reported a lower Raft term. A read that is already in flight may have
  // been answered before the restore, so only the next read counts for these watches.
  private final Set<ResumableWatch> awaitingNextRead = new LinkedHashSet<>();
  private final List<Runnable> waiting = new ArrayList<>(); // run once no restore is suspected
  private boolean isReading; // also true during the backoff after a failed read

  RestoreCheck(WatchManager manager) {
    this.manager = manager;
    this.backoff = new Backoff(manager.calls().scheduler(), FIRST_BACKOFF, MAX_BACKOFF, 0.25);
  }

  /** Checks the header of the response with which a member created {@code watch}. */
  void created(ResumableWatch watch, ResponseHeader header) {
    RestoreDetector.StorePosition seen = manager.calls().history().latest();
    long had = watch.next() - 1;
    boolean isBehind = header.revision().value() < had && had <= seen.revision();
    boolean isTermConfirmed = header.raftTerm() == seen.term();
    boolean isTermLower = header.raftTerm() != 0 && header.raftTerm() < seen.term();
    if (isBehind || isTermLower) {
      suspected.add(watch);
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

  /**
   * Returns whether the member of this watch may have been restored from a backup. If so, the
   * watch's events must be held back.
   */
  boolean suspectsRestore(ResumableWatch watch) {
    return suspected.contains(watch);
  }

  /**
   * Runs {@code then} as soon as no restore is suspected for any watch. If the store was in fact
   * replaced, the watches have been told by that time.
   */
  void whenCertain(Runnable then) {
    waiting.add(then);
    releaseIfCertain();
  }

  private void releaseIfCertain() {
    if (suspected.isEmpty()) {
      List<Runnable> released = List.copyOf(waiting);
      waiting.clear();
      released.forEach(Runnable::run);
    }
  }

  /**
   * Sends the read for all unchecked watches. It reads a key of the first watch, because a user who
   * may watch a key may also read it.
   */
  private void read() {
    unchecked.removeIf(ResumableWatch::isOver);
    suspected.retainAll(unchecked);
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
      suspected.retainAll(awaitingNextRead);
      unchecked.retainAll(suspected);
      read();
      return;
    }
    if (!(failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER)) {
      suspected.remove(first); // otherwise its events would be held back forever
      releaseIfCertain();
    }
    manager.tasks().after(backoff.next(), () -> readAfter(first));
  }

  /**
   * Retries the read with the key of another watch, if there is one, because the user may lack
   * permission only for the key that failed.
   */
  private void readAfter(ResumableWatch failed) {
    unchecked.remove(failed);
    unchecked.add(failed);
    read();
  }
}
