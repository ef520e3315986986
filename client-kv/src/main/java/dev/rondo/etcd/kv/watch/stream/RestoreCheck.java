package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Detects a restore from a backup for watches that receive no changes. After a restore, revisions
 * start again from a lower one, and etcd silently lets a watch wait for a future revision. A member
 * that lags behind looks the same. So this class reads through a quorum, and the {@link
 * RestoreDetector} evaluates the response. Accessed only by tasks of the {@link WatchManager}.
 */
final class RestoreCheck {
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

  private final WatchManager manager;
  private final Set<ResumableWatch> unchecked = new LinkedHashSet<>(); // one reads for all
  private boolean isReading; // or waits until it may read again

  RestoreCheck(WatchManager manager) {
    this.manager = manager;
  }

  /** Checks the header of the response with which a member created {@code watch}. */
  void created(ResumableWatch watch, ResponseHeader header) {
    RestoreDetector.StorePosition seen = manager.calls().history().latest();
    long had = watch.next() - 1;
    boolean isBehind = header.revision().value() < had && had <= seen.revision();
    boolean isTermConfirmed = header.raftTerm() == seen.term();
    if (isBehind || !isTermConfirmed) {
      unchecked.add(watch);
      if (!isReading) {
        read();
      }
    }
  }

  /** Reads from the range of the first watch, with its permissions. */
  private void read() {
    unchecked.removeIf(ResumableWatch::isOver);
    isReading = !unchecked.isEmpty();
    if (isReading) {
      ResumableWatch first = unchecked.iterator().next();
      var unused =
          first
              .reader()
              .readAnyKey(first.range())
              .whenComplete(
                  (done, failure) ->
                      manager.tasks().execute(() -> finished(first, failure == null)));
    }
  }

  private void finished(ResumableWatch first, boolean isAnswered) {
    if (isAnswered) {
      unchecked.clear();
      isReading = false;
    } else {
      manager.tasks().after(AFTER_FAILURE, () -> readAfter(first));
    }
  }

  /** Lets the other watches read first, because this one alone may have no permission. */
  private void readAfter(ResumableWatch failed) {
    unchecked.remove(failed);
    unchecked.add(failed);
    read();
  }
}
