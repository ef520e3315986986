package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.PageSize;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.Attached;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.CheckingDenial;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.Over;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.Parked;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.Resyncing;
import dev.rondo.etcd.kv.watch.stream.WatchPhase.Unassigned;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one watch. It tracks the next revision that the watch needs, so that the
 * watch can resume on another stream without losing or repeating an event. The application controls
 * it through a {@link WatchHandle}. Only tasks of the {@link WatchManager} move the watch from one
 * {@link WatchPhase} to another.
 */
final class ResumableWatch implements WatchBuffer.Owner {
  private static final Logger log = LoggerFactory.getLogger(ResumableWatch.class);

  private final WatchManager manager;
  private final WatchedRange range;
  private final WatchOptions options;
  private final WatchDelivery delivery;
  private final WatchAttempts attempts;
  private final boolean isDropIn;
  private final boolean keepsTrying;
  private final WatchFreshness freshness;
  private final PublishedState state;
  private volatile int alarmCountAtResync;

  // Accessed only by tasks of the WatchManager.
  private WatchPhase phase = new Unassigned();
  private long next; // the next revision to receive; see next()
  private int epoch; // identifies the store that next refers to; changes with each restore

  ResumableWatch(
      WatchManager manager,
      Calls calls,
      WatchedRange range,
      WatchOptions options,
      @Nullable WatchListener listener,
      WatchAttempts attempts) {
    this.manager = manager;
    this.range = range;
    this.options = options;
    this.freshness = new WatchFreshness(manager.now());
    this.delivery =
        new WatchDelivery(new WatchBuffer(options, this), listener, calls, range.keys());
    this.keepsTrying = delivery.keepsTrying();
    this.attempts = attempts;
    this.isDropIn = calls.settings().isDropIn();
    this.state = new PublishedState(delivery);
    this.next = options.startRevision().value();
    this.epoch = calls.history().latest().epoch();
    if (next > 0) {
      delivery.buffer().upTo(Revision.of(next - 1));
    }
  }

  WatchedRange range() {
    return range;
  }

  WatchOptions options() {
    return options;
  }

  WatchDelivery delivery() {
    return delivery;
  }

  WatchAttempts attempts() {
    return attempts;
  }

  PublishedState state() {
    return state;
  }

  WatchFreshness freshness() {
    return freshness;
  }

  /** Returns the request that creates this watch on a stream, starting at its next revision. */
  WatchRequest request(long id, boolean isFragmented) {
    return range.create(options, next, id, isFragmented);
  }

  /**
   * Returns the next revision to receive. For a watch without a start revision, this is 0 until a
   * server has created the watch.
   */
  long next() {
    return next;
  }

  boolean isOver() {
    return phase instanceof Over;
  }

  /** Cancels the current phase, and enters another one. */
  private void moveTo(WatchPhase other) {
    manager.cancelAssignment(this);
    phase.cancel();
    phase = other;
  }

  void start() {
    if (!delivery.isClosed()) {
      if (!keepsTrying) {
        startDeadline();
      }
      manager.add(this);
      if (keepsTrying && !isOver()) {
        attempts.handOut();
      }
    }
  }

  private void startDeadline() {
    attempts.stopDeadline();
    attempts.startDeadline(manager.tasks(), late -> end(new WatchEnd.Refused(late)));
  }

  /** Called when the watch was added to a stream. */
  void attached(WatchStream stream, WatchPlacement placement) {
    phase = new Attached(stream, placement);
    if (delivery.isForHints()) {
      next = 0;
    }
  }

  /** Called when the watch has left its stream. */
  void detached() {
    phase = new Unassigned();
    freshness.detached();
  }

  /**
   * Sets the state to {@code STALE} or {@code ACTIVE}, depending on whether the member that serves
   * the watch is stale.
   */
  void memberIsStale(boolean isStale) {
    state.set(isStale ? WatchState.STALE : WatchState.ACTIVE);
  }

  /** Called when a server has created the watch, with the header of the response. */
  void created(RpcStream<?> stream, ResponseHeader header, boolean isProgressOrdered) {
    state.created(header);
    manager.restoreCheck().created(this, header);
    if (next == 0) {
      startAfter(header.revision());
    }
    boolean wasDisconnected =
        delivery.isForHints() ? attempts.wasCreated() : state.get() == WatchState.DISCONNECTED;
    freshness.created(stream, header.revision().value(), next, isProgressOrdered, manager.now());
    attempts.clearLoadFailure();
    // Set the state first, because the caller may read it as soon as its future completes.
    memberIsStale(stream.isStale());
    attempts.succeeded();
    if (wasDisconnected) {
      delivery.buffer().offerNotice(new WatchEvent.Reconnected(Revision.of(next - 1)), header);
    }
  }

  /**
   * Adds changes to the buffer. They must be complete revisions, in order. Returns false if the
   * watch accepts no more changes, because its buffer is full or it has been closed.
   */
  boolean accept(List<WatchEvent.Change> changes, ResponseHeader header) {
    if (changes.isEmpty() || delivery.isClosed()) {
      return !delivery.isClosed();
    }
    List<WatchEvent.Change> wanted = range.visible(changes);
    int taken = wanted.isEmpty() ? 0 : delivery.buffer().offer(wanted, header);
    if (taken > 0) {
      advanceTo(wanted.get(taken - 1).revision());
    }
    Revision last = changes.get(changes.size() - 1).revision();
    if (taken < wanted.size()) {
      state.set(WatchState.BEHIND);
      moveTo(new Parked());
    } else if (next <= last.value()) { // the last revisions changed only hidden keys
      advanceTo(last);
      delivery.skipTo(last, header);
    }
    return taken == wanted.size();
  }

  private void advanceTo(Revision received) {
    next = received.value() + 1;
    freshness.advancedTo(next, manager.now());
  }

  @Override
  public long nanoTime() {
    return manager.now();
  }

  @Override
  public long receivedUntil() {
    return freshness.currentAt();
  }

  @Override
  public void onBatchAdded() {
    delivery.batchAdded();
  }

  @Override
  public void onRoomAvailable() {
    manager.tasks().execute(this::useRoom);
  }

  private void useRoom() {
    if (phase instanceof Parked) {
      manager.assign(this);
    } else if (phase instanceof Attached attached) {
      attached.stream().stopAwaitingListener();
    } else if (phase instanceof Resyncing resyncing) {
      resyncing.resync().roomAvailable();
    }
  }

  void requestProgress() {
    if (phase instanceof Attached attached && attached.placement().stage() instanceof Created) {
      attached.stream().requestProgress();
    }
  }

  /**
   * Called when etcd confirms that it has sent all changes up to the revision in {@code header}.
   */
  void progress(ResponseHeader header) {
    Revision revision = header.revision();
    if (revision.value() < next - 1) {
      return; // the watch starts at a future revision
    }
    advanceTo(revision);
    if (options.isProgressNotify()) {
      delivery.buffer().offerNotice(new WatchEvent.Progress(revision), header);
    } else {
      delivery.buffer().upTo(revision);
    }
  }

  /** Leaves a stream that is about to end, and resumes on another one. */
  void leaveStream() {
    phase.cancel();
    streamEnded(null);
  }

  /** Called when the watch's stream has ended or could not be opened. */
  void streamEnded(@Nullable EtcdException failure) {
    if (failure != null && attempts.preventsCreation(failure)) {
      end(new WatchEnd.Refused(failure));
    } else {
      disconnected(failure);
      warnIfLoginRefused(failure);
      manager.assignLater(this);
      if (failure != null && failure.code() == Code.NO_LEADER) {
        startWithoutLeader();
      }
    }
  }

  /**
   * Chooses a start revision for a watch that has none while the cluster has no leader, by reading
   * a member's local revision. This is done only when Rondo stands in for another client library,
   * such as jetcd. Those libraries create the watch on a member even without a leader, and their
   * callers have no way to wait until the watch exists.
   */
  private void startWithoutLeader() {
    if (isDropIn && next == 0) {
      var unused =
          range
              .reader()
              .localRevision(range.names().start())
              .thenAcceptAsync(this::restartAfter, manager.tasks());
    }
  }

  private void restartAfter(Revision revision) {
    if (next == 0 && (phase instanceof Unassigned || phase instanceof Attached)) {
      startAfter(revision);
      moveTo(new Unassigned()); // a create request in flight lacks the start revision
      manager.assignLater(this);
    }
  }

  private void startAfter(Revision current) {
    next = current.value() + 1;
    epoch = manager.calls().history().latest().epoch();
    delivery.buffer().upTo(current);
  }

  /** Called when a member did not create this watch in time. */
  void notCreated(EtcdException failure) {
    attempts.extendTimeout();
    failed(failure);
  }

  /**
   * Called when this watch has left its stream because of a failure that affects only this watch.
   * The watch is retried after a backoff.
   */
  void failed(EtcdException failure) {
    disconnected(failure);
    manager.retryLater(this);
  }

  private void disconnected(@Nullable EtcdException failure) {
    attempts.failed(failure);
    if (attempts.isHandedOut()) {
      state.set(WatchState.DISCONNECTED);
    }
  }

  /** Called when a server rejects or cancels this watch, but keeps the stream open. */
  void refused(WatchStream by, EtcdException failure) {
    Code code = failure.code();
    if (attempts.tryAnotherToken(code)) {
      by.tokenRejected(code);
      failed(failure);
    } else if (code == Code.PERMISSION_DENIED && attempts.tryCheckDenial()) {
      disconnected(failure);
      checkDenial(by);
    } else if (code.text() == null || code.isTransient() || code == Code.DUPLICATE_WATCH_ID) {
      failed(failure);
    } else {
      end(new WatchEnd.Refused(failure));
    }
  }

  /**
   * Checks a "permission denied" error by reading from the watched range. Before 3.5, etcd also
   * rejects a watch with that error if the authentication token has expired. A read is rejected
   * with the true reason, and then obtains a new token if necessary. So if the read succeeds, the
   * watch is retried, and can succeed with the new token or on another member.
   */
  private void checkDenial(WatchStream by) {
    CompletableFuture<?> read = range.reader().readAnyKey(range.names());
    CheckingDenial check = new CheckingDenial(read);
    phase = check;
    manager.whenDone(read, (done, failure) -> checked(check, by, failure));
  }

  private void checked(CheckingDenial check, WatchStream by, @Nullable Throwable failure) {
    if (!phase.equals(check)) {
      return;
    }
    phase = new Unassigned();
    if (failure instanceof EtcdException found
        && (found.code() == Code.PERMISSION_DENIED || attempts.preventsCreation(found))) {
      end(new WatchEnd.Refused(found)); // the read's error includes the user and the range
      return;
    }
    if (failure == null) {
      by.tokenRejected(Code.INVALID_AUTH_TOKEN);
    }
    manager.retryLater(this);
  }

  /** Ends or resyncs the watch if its next revision belongs to a store that was replaced. */
  void storeReplaced(RestoreDetector.StorePosition now) {
    if ((next > 0 || phase instanceof Resyncing) && epoch != now.epoch()) {
      epoch = now.epoch();
      missedChanges(new WatchEnd.StoreReplaced(Wire.revision(now.revision())));
    }
  }

  /**
   * Reads the range again if the watch's options allow that, because the data that the application
   * has got so far may have come from a damaged member.
   */
  void damageSuspected() {
    if (options.resyncsWhenCompacted() && (next > 0 || phase instanceof Resyncing)) {
      missedChanges(new WatchEnd.StoreReplaced(Revision.NONE));
    }
  }

  /** See {@link WatchHandle#alarmCountAtResync}. */
  int alarmCountAtResync() {
    return alarmCountAtResync;
  }

  /**
   * Ends or resyncs the watch if the compaction at this revision may have removed changes that the
   * watch needs. Called if the member's etcd version is old or unknown. In old versions, a
   * compaction may also drop the deletes that were made at exactly the compacted revision.
   */
  void compactedAt(long compaction) {
    if (next < compaction) {
      missedChanges(new WatchEnd.Compacted(Revision.of(compaction)));
    } else if (next == compaction && options.hasDeletes()) {
      // Report the following revision. Otherwise an application that starts a new watch at the
      // reported revision would fail in the same way forever.
      missedChanges(new WatchEnd.Compacted(Revision.of(compaction + 1)));
    }
  }

  /**
   * Called when the watch cannot get all changes. Resyncs the watch if its options allow that, and
   * otherwise ends it with the given reason.
   */
  void missedChanges(WatchEnd reason) {
    if (!options.resyncsWhenCompacted()) {
      end(reason);
      return;
    }
    log.debug("a watch has missed changes; reading its range again: {}", reason);
    if (!options.isCurrentFirst()) {
      attempts.handOut();
    }
    resync(reason instanceof WatchEnd.StoreReplaced);
  }

  /** Delivers the current contents of the range, and then watches for all later changes. */
  void resync(boolean isRestored) {
    enterResync(isRestored).start();
  }

  /** Resyncs the watch after a backoff. */
  void restart() {
    if (!isOver()) {
      boolean isRestored = phase instanceof Resyncing last && last.resync().isRestored();
      enterResync(isRestored).startAfter(attempts.nextRestartDelay());
    }
  }

  /** Called when reading or watching the range has failed, and the read will be retried. */
  void loadFailed(EtcdException failure) {
    if (!keepsTrying) {
      warnIfLoginRefused(failure);
    } else if (attempts.recordLoadFailure(failure)) {
      delivery.failed(failure);
    }
  }

  /**
   * Called before the second and each later restart of a resync. Returns whether the resync should
   * restart, and otherwise ends the watch.
   *
   * @param cause why the latest attempt could not read its remaining pages
   */
  boolean shouldRestartResync(int restarts, EtcdException cause) {
    EtcdException failure =
        EtcdException.of(
            Code.COMPACTED,
            WriteOutcome.NOT_APPLIED,
            "watch",
            "etcd compacted its history during each of "
                + restarts
                + " attempts to read the range. Let etcd keep more history, or use a smaller range"
                + " or a faster listener",
            cause);
    if (restarts > RangeReader.MAX_RESTARTS && !(attempts.isHandedOut() && isRondosOwn())) {
      end(new WatchEnd.Refused(failure));
      return false;
    }
    attempts.recordLoadFailure(failure);
    if (restarts == 2) {
      log.warn("the watch or cache of {} is stale: {}", range.keys(), failure.reason());
    }
    return true;
  }

  /** Returns whether this is the watch of a cache, a lock or a leader election. */
  private boolean isRondosOwn() {
    return delivery.isForCache() || range.calls().settings().hasUnmergedWatches();
  }

  private void warnIfLoginRefused(@Nullable EtcdException failure) {
    if (failure != null && !delivery.isForHints() && attempts.waitsForCredentials(failure.code())) {
      manager.loginRefused(failure);
    }
  }

  private Resync enterResync(boolean isRestored) {
    alarmCountAtResync = manager.calls().damage().alarmCount();
    Resync resync = new Resync(manager, this, isRestored);
    moveTo(new Resyncing(resync));
    state.set(WatchState.RESYNCING);
    return resync;
  }

  /** Adds a page of the current contents to the buffer if it fits, and returns whether it did. */
  boolean acceptPage(WatchEvent.Resynced page, ResponseHeader header) {
    boolean isTaken = delivery.buffer().offer(page, header);
    if (!delivery.hasListener()) {
      attempts.handOut(); // the application needs the watch in order to consume the pages
    }
    if (page.kvs().size() >= PageSize.MAX_LOADED_KEYS) {
      startDeadline(); // otherwise the round trips would limit the number of keys in a range
    }
    return isTaken;
  }

  /**
   * Called when the application has consumed all pages of a resync that was read at {@code
   * revision}.
   *
   * @param readAt when the read of the first page started
   */
  void resynced(Revision revision, long readAt) {
    freshness.resynced(readAt);
    next = revision.value() + 1;
    manager.assign(this);
  }

  /** Called when the application has closed the watch. */
  void closed() {
    if (!isOver()) {
      finish(WatchState.CLOSED);
    }
  }

  /**
   * Ends the watch. If the application already has the watch, it still gets the buffered events and
   * then the reason. Otherwise the call that starts the watch fails.
   *
   * <p>A watch that {@linkplain RevisionListener#keepsTrying keeps trying} reads its range again
   * instead, unless the connection was closed.
   */
  void end(WatchEnd reason) {
    if (keepsTrying && !(reason instanceof WatchEnd.ConnectionClosed)) {
      restart();
      loadFailed(WatchAttempts.asFailure(reason));
      return;
    }
    finish(WatchState.ENDED);
    if (attempts.isHandedOut()) {
      log.debug("a watch ended: {}", reason);
      delivery.end(reason);
    } else {
      delivery.buffer().close();
      attempts.giveUp(reason);
    }
  }

  private void finish(WatchState last) {
    state.set(last);
    attempts.stopDeadline();
    moveTo(new Over());
    manager.forget(this);
  }
}
