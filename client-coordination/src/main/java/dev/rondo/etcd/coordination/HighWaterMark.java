package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Remembers how far a counter has come, and decides whether a lower number is the work of a restore
 * from a backup. Not thread-safe.
 *
 * <p>An application may lower a counter on purpose, by adding a negative number or by writing or
 * deleting the key. The state at the mark is then still part of etcd's history, and the mark moves
 * down. After a restore, that state is not in the history, and the mark stays until the counter has
 * reached it again.
 */
final class HighWaterMark {
  /** What is known about why the counter is below the mark. */
  private enum Cause {
    NOT_CHECKED,
    RESTORE,
    /** etcd has compacted the mark's revision, as it also does in a restore that goes unnoticed. */
    UNKNOWN
  }

  private final IntSupplier storeEpoch;
  private CounterState mark = CounterState.MISSING;
  private int markEpoch;
  private Cause cause = Cause.NOT_CHECKED;

  // The application lowers this counter, so the results of add are not IDs.
  private boolean isTotal;

  /**
   * Creates a mark that is not set.
   *
   * @param storeEpoch returns a number that changes when the client notices a restore
   */
  HighWaterMark(IntSupplier storeEpoch) {
    this.storeEpoch = storeEpoch;
  }

  /** Returns whether the counter's key is known to have existed. */
  boolean isSet() {
    return !mark.isMissing();
  }

  /** Returns the revision at which the counter's key was at the mark. */
  Revision revision() {
    return mark.modRevision();
  }

  /** Records a state that etcd has reported. */
  void saw(CounterState state) {
    if (!isBelow(state)) {
      moveTo(state);
    } else if (!state.canFollow(mark)) {
      cause = Cause.RESTORE;
    }
  }

  /** Records an addition that this process has made. */
  void wrote(CounterState before, CounterState after) {
    isTotal |= after.number() < before.number();
    if (!isBelow(before) || !isBelow(after)) {
      moveTo(after);
    }
  }

  /**
   * Returns whether the caller has to read the key at {@link #revision} before it asks {@link
   * #allows}, and pass the outcome to {@link #historyRead}, {@link #historyLost} or {@link
   * #historyCompacted}.
   */
  boolean needsHistory(CounterState current, long change, boolean isForIds) {
    return cause == Cause.NOT_CHECKED && mayRepeat(current, change, isForIds);
  }

  /** Records what the key was at {@link #revision}, according to etcd's present history. */
  void historyRead(List<KeyValue> found, CounterState current) {
    if (found.stream()
        .anyMatch(kv -> kv.modRevision().equals(revision()) && kv.value().equals(mark.value()))) {
      isTotal |= current.createRevision().equals(mark.createRevision());
      moveTo(current);
    } else {
      historyLost();
    }
  }

  /** Records that etcd has not reached {@link #revision}. */
  void historyLost() {
    cause = Cause.RESTORE;
  }

  /** Records that etcd has compacted {@link #revision}. */
  void historyCompacted(CounterState current) {
    if (markEpoch != storeEpoch.getAsInt()) {
      cause = Cause.RESTORE;
    } else if (mark.hasLease() && !current.createRevision().equals(mark.createRevision())) {
      moveTo(current); // the key was meant to expire
    } else {
      cause = Cause.UNKNOWN;
    }
  }

  /**
   * Returns whether {@code change} may be added. If in doubt, IDs are refused, and other additions
   * are allowed.
   *
   * @param isForIds whether all numbers between the current one and the sum are handed out as IDs
   */
  boolean allows(CounterState current, long change, boolean isForIds) {
    return !mayRepeat(current, change, isForIds) || (cause == Cause.UNKNOWN && !isForIds);
  }

  private boolean mayRepeat(CounterState current, long change, boolean isForIds) {
    return isBelow(current)
        && (isForIds || (!isTotal && change > 0 && current.number() + change <= mark.number()));
  }

  private boolean isBelow(CounterState state) {
    return isSet() && state.number() < mark.number();
  }

  private void moveTo(CounterState state) {
    mark = state;
    markEpoch = storeEpoch.getAsInt();
    cause = Cause.NOT_CHECKED;
  }
}
