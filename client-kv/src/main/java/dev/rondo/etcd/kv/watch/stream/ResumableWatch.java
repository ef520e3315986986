package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.SerialExecutor;
import dev.rondo.etcd.balancer.internal.Timer;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch that resumes on another stream when its stream ends. It knows the next revision to
 * receive, and buffers events until they are consumed. Its state changes only in tasks of the
 * {@link WatchManager}.
 *
 * <p>Until it is over, a watch is always in exactly one place: on a stream, waiting for a stream,
 * parked because its buffer is full, in a {@link Resync}, or waiting for a read that checks a
 * refusal.
 */
public final class ResumableWatch implements Watch, WatchBuffer.BufferListener {
  private static final Logger log = LoggerFactory.getLogger(ResumableWatch.class);

  private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_CREATION_TIMEOUT = Duration.ofMinutes(1);

  /** A state, and when it began. */
  private record StateSince(WatchState state, long since) {}

  private final WatchManager manager;
  private final Calls calls;
  private final RangeReader reader;
  private final WatchMessages messages;
  private final KeyRange range; // without the prefix of the namespace
  private final WatchOptions options;
  private final @Nullable WatchListener listener; // null if an iterator takes the events
  private final WatchBuffer buffer;
  private final SerialExecutor callbacks;
  private final CompletableFuture<Watch> created = new WatchCreation();
  private final AtomicBoolean isClosedByUser = new AtomicBoolean();
  private volatile ResponseHeader firstHeader = ResponseHeader.NONE;
  private volatile StateSince stateSince; // written by the manager's tasks

  // Accessed only by the manager's tasks.
  private long next; // the next revision to receive; 0 until creation if that sets it
  private int epoch; // of the store that has this revision
  private boolean isOver;
  private boolean isParked; // on no stream, because the buffer is full
  private boolean isCreated; // the application has this watch
  private Duration creationTimeout = CREATION_TIMEOUT; // longer while members do not create it
  private int refusals; // of tokens, in a row
  private boolean isDenied; // permission was denied, but the range can be read
  private WatchStream.@Nullable Slot slot;
  private @Nullable EtcdException lastFailure;
  private @Nullable Timer deadline;
  private @Nullable Resync resync;
  private @Nullable CompletableFuture<?> check;

  ResumableWatch(
      WatchManager manager,
      Calls calls,
      Namespace namespace,
      KeyRange range,
      WatchOptions options,
      @Nullable WatchListener listener) {
    this.manager = manager;
    this.calls = calls;
    this.reader = new RangeReader(calls.background(), namespace, WatchStream.WATCH.operation());
    this.messages = new WatchMessages(namespace);
    this.range = range;
    this.options = options;
    this.listener = listener;
    this.buffer = new WatchBuffer(options, this);
    this.callbacks = new SerialExecutor(calls.executor(), "the listener of a watch");
    this.stateSince = new StateSince(WatchState.STARTING, manager.now());
    this.next = options.startRevision().value();
    this.epoch = calls.history().latest().epoch();
    if (next > 0) {
      buffer.upTo(Revision.of(next - 1));
    }
  }

  /** Returns a watch that has not started yet; see {@link #start}. */
  public static ResumableWatch over(
      Calls calls,
      Namespace namespace,
      KeyRange range,
      WatchOptions options,
      @Nullable WatchListener listener) {
    WatchManager manager = calls.shared(WatchManager.class, () -> WatchManager.over(calls));
    return new ResumableWatch(manager, calls, namespace, range, options, listener);
  }

  /**
   * Creates a watch, waits until the server has created it, and returns an iterator over its
   * events.
   */
  public static WatchIterator iterate(
      Calls calls, Namespace namespace, KeyRange range, WatchOptions options) {
    ResumableWatch watch = over(calls, namespace, range, options, null);
    Blocking.await(watch.start());
    return new BufferedWatchIterator(watch);
  }

  /** Starts the watch. The server may take as long to create it as a call may take. */
  public CompletableFuture<Watch> start() {
    return start(calls.settings().timeout());
  }

  /**
   * Starts the watch. The future completes when the server has created it, and fails after {@code
   * timeout}.
   */
  public CompletableFuture<Watch> start(Duration timeout) {
    manager.run(
        () -> {
          if (!isClosedByUser.get()) {
            deadline = manager.after(timeout, () -> creationTimedOut(timeout));
            manager.add(this);
          }
        });
    return created;
  }

  @Override
  public void requestProgress() {
    manager.run(
        () -> {
          if (slot != null) {
            slot.requestProgress();
          }
        });
  }

  WatchBuffer buffer() {
    return buffer;
  }

  WatchOptions options() {
    return options;
  }

  WatchManager watcher() {
    return manager;
  }

  /** Returns a reader with the namespace and the permissions of this watch. */
  RangeReader reader() {
    return reader;
  }

  /** Returns the request that creates this watch on a stream, from the next revision on. */
  WatchRequest request(long id) {
    return messages.create(range, options, next, id);
  }

  /** Converts an event of this watch. */
  WatchEvent change(Event event) {
    return messages.change(event);
  }

  @Override
  public KeyRange range() {
    return range;
  }

  @Override
  public ResponseHeader header() {
    return firstHeader;
  }

  @Override
  public WatchState state() {
    WatchState known = stateSince.state();
    return isClosedByUser.get() && known != WatchState.ENDED ? WatchState.CLOSED : known;
  }

  @Override
  public Revision revision() {
    return buffer.consumed();
  }

  @Override
  public Optional<Duration> disconnectedFor() {
    StateSince now = stateSince;
    boolean isCutOff =
        now.state() == WatchState.DISCONNECTED || now.state() == WatchState.RESYNCING;
    return isCutOff && !isClosedByUser.get()
        ? Optional.of(Duration.ofNanos(Math.max(0, manager.now() - now.since())))
        : Optional.empty();
  }

  @Override
  public Optional<WatchEnd> end() {
    return buffer.end();
  }

  @Override
  public void close() {
    if (isClosedByUser.compareAndSet(false, true)) {
      buffer.close();
      manager.run(
          () -> {
            if (!isOver) {
              finish(WatchState.CLOSED);
            }
          });
      created.cancel(false);
    }
  }

  private void setState(WatchState state) {
    if (stateSince.state() != state) {
      stateSince = new StateSince(state, manager.now());
    }
  }

  /**
   * Returns the next revision to receive; 0 if the watch starts at its creation and was not created
   * yet.
   */
  long next() {
    return next;
  }

  WatchStream.@Nullable Slot slot() {
    return slot;
  }

  void subscribed(WatchStream.Slot to) {
    slot = to;
  }

  void unsubscribed() {
    slot = null;
  }

  boolean isOver() {
    return isOver;
  }

  /** Called when a server has created the watch, with the header of the response. */
  void created(ResponseHeader header) {
    creationTimeout = CREATION_TIMEOUT;
    refusals = 0;
    isDenied = false;
    if (firstHeader.equals(ResponseHeader.NONE)) {
      firstHeader = header;
    }
    manager.restoreCheck().created(this, header);
    if (next == 0) {
      Revision now = header.revision();
      next = now.value() + 1;
      epoch = calls.history().latest().epoch();
      buffer.upTo(now);
    }
    boolean wasCutOff = stateSince.state() == WatchState.DISCONNECTED;
    completeCreation();
    setState(WatchState.ACTIVE);
    if (wasCutOff) {
      buffer.offerNotice(new WatchEvent.Reconnected(Revision.of(next - 1)), header);
    }
  }

  private void completeCreation() {
    if (!isCreated) {
      isCreated = true;
      Timer.stop(deadline);
      calls.completion().execute(() -> created.complete(this));
    }
  }

  /** Accepts changes of whole revisions, in order. */
  void accept(List<WatchEvent> changes, ResponseHeader header) {
    if (changes.isEmpty() || isClosedByUser.get()) {
      return;
    }
    int taken = buffer.offer(changes, header);
    if (taken > 0) {
      next = changes.get(taken - 1).revision().value() + 1;
    }
    if (taken < changes.size()) {
      park();
    }
  }

  /** Leaves the stream. Further changes stay on the server, and do not delay other watches. */
  private void park() {
    isParked = true;
    setState(WatchState.BEHIND);
    manager.remove(this);
  }

  /** Called when there are no more changes up to the revision of {@code header}. */
  void progress(ResponseHeader header) {
    Revision revision = header.revision();
    if (revision.value() < next - 1) {
      return; // the watch starts at a future revision
    }
    next = revision.value() + 1;
    if (options.isProgressNotify()) {
      buffer.offerNotice(new WatchEvent.Progress(revision), header);
    } else {
      buffer.upTo(revision);
    }
  }

  /** Called when the stream ended or could not be opened. */
  void streamEnded(@Nullable EtcdException failure) {
    lastFailure = failure;
    if (failure != null && preventsCreation(failure)) {
      end(new WatchEnd.Refused(failure));
      return;
    }
    disconnected();
    manager.assignLater(this);
  }

  /** Returns how long a stream waits for a member to create this watch. */
  Duration creationTimeout() {
    return creationTimeout;
  }

  /** Called when a member did not create this watch in time. The next one gets twice the time. */
  void notCreated(EtcdException failure) {
    Duration twice = creationTimeout.multipliedBy(2);
    creationTimeout = twice.compareTo(MAX_CREATION_TIMEOUT) < 0 ? twice : MAX_CREATION_TIMEOUT;
    failed(failure);
  }

  /** Called when this watch left its stream because of a failure that others do not have. */
  void failed(EtcdException failure) {
    lastFailure = failure;
    disconnected();
    manager.retryLater(this);
  }

  private void disconnected() {
    if (isCreated) {
      setState(WatchState.DISCONNECTED);
    }
  }

  /** Returns whether this error ends the wait for the creation of this watch. */
  boolean preventsCreation(EtcdException failure) {
    return !isCreated && calls.isFinal(failure);
  }

  /** Returns whether this watch was created, and outlasts an error that a rotation may cause. */
  boolean waitsForCredentials(Code code) {
    boolean isTokenAwaited =
        TokenRefusal.isTokenRefused(code)
            && calls.maxTokenRenewals() == TokenRefusal.UNLIMITED_RENEWALS;
    return isCreated && (code == Code.AUTH_FAILED || isTokenAwaited);
  }

  /** Called when a server refuses this watch, but keeps the stream open. */
  void refused(WatchStream by, EtcdException failure) {
    Code code = failure.code();
    if (TokenRefusal.isTokenRefused(code) && refusals < maxRefusals()) {
      refusals++;
      by.tokenRefused();
      failed(failure);
    } else if (code == Code.PERMISSION_DENIED && !isDenied) {
      check(by, failure);
    } else if (code.text() == null || code.isTransient() || code == Code.DUPLICATE_WATCH_ID) {
      failed(failure);
    } else {
      end(new WatchEnd.Refused(failure));
    }
  }

  /** A watch that was running also retries a fixed token, which another member may accept. */
  private int maxRefusals() {
    return Math.max(calls.maxTokenRenewals(), isCreated ? TokenRefusal.MAX_TOKEN_RENEWALS : 0);
  }

  /**
   * Reads from the range to verify that permission is denied. Before 3.5, etcd also denies
   * permission when a token has expired. A read is refused with the real reason, and then gets a
   * new token. So if the range can be read, it can also be watched, on a stream with the new token.
   */
  private void check(WatchStream by, EtcdException denial) {
    lastFailure = denial;
    disconnected();
    CompletableFuture<?> read = reader.readAnyKey(range);
    check = read;
    var unused =
        read.whenComplete((done, failure) -> manager.run(() -> checked(read, by, failure)));
  }

  private void checked(CompletableFuture<?> read, WatchStream by, @Nullable Throwable failure) {
    if (check != read) {
      return;
    }
    check = null;
    if (failure == null) {
      isDenied = true;
      by.becomeStale();
      manager.retryLater(this);
    } else if (failure instanceof EtcdException found && found.code() == Code.PERMISSION_DENIED) {
      end(new WatchEnd.Refused(found)); // which names the user and the range
    } else if (failure instanceof EtcdException found && preventsCreation(found)) {
      end(new WatchEnd.Refused(found));
    } else {
      manager.retryLater(this);
    }
  }

  /** Called when the next revision was compacted; {@code oldest} is the first one that is left. */
  void compacted(Revision oldest) {
    missedChanges(new WatchEnd.Compacted(oldest));
  }

  /**
   * Called when the store was replaced. Ends or resyncs the watch if its next revision belongs to
   * the old store.
   */
  void storeReplaced(RestoreDetector.StorePosition now) {
    if ((next > 0 || resync != null) && epoch != now.epoch()) {
      epoch = now.epoch();
      pause();
      missedChanges(new WatchEnd.StoreReplaced(Wire.revision(now.revision())));
    }
  }

  /** Leaves the stream, and stops all reads. */
  private void pause() {
    manager.remove(this);
    isParked = false;
    stopReading();
  }

  /** Reads the range again, because the listener could not process a batch. */
  public void restart() {
    manager.run(
        () -> {
          if (!isOver) {
            pause();
            setState(WatchState.RESYNCING);
            resync = new Resync(this, false);
            resync.startLater();
          }
        });
  }

  /** Resyncs the watch after it missed changes, or ends it for this reason. */
  void missedChanges(WatchEnd reason) {
    if (!options.resyncsWhenCompacted()) {
      end(reason);
      return;
    }
    log.debug("a watch missed changes and reads its range again: {}", reason);
    if (!options.isCurrentFirst()) {
      completeCreation();
    }
    resync(reason instanceof WatchEnd.StoreReplaced);
  }

  /** Delivers the current contents of the range, and then watches it from the next revision on. */
  void resync(boolean isRestored) {
    setState(WatchState.RESYNCING);
    resync = new Resync(this, isRestored);
    resync.start();
  }

  /** Adds a page of the current contents to the buffer if it fits, and returns whether it did. */
  boolean accept(WatchEvent.Resynced page, ResponseHeader header) {
    boolean isTaken = buffer.offer(page, header);
    if (listener == null) {
      completeCreation(); // or nobody would take the pages
    }
    return isTaken;
  }

  void readFailed(EtcdException failure) {
    lastFailure = failure;
  }

  /** Called when all contents of the range at {@code revision} were delivered. */
  void resynced(Revision revision) {
    resync = null;
    next = revision.value() + 1;
    manager.assign(this);
  }

  void connectionClosed() {
    if (!isOver) {
      end(new WatchEnd.ConnectionClosed());
    }
  }

  private void creationTimedOut(Duration timeout) {
    if (!isCreated && !isOver) {
      String operation = WatchStream.WATCH.operation();
      String detail = calls.withReason("the watch was not created within " + timeout, lastFailure);
      // the first refusal is only the end of an old token
      Code code = refusals > 1 && lastFailure != null ? lastFailure.code() : Code.DEADLINE_EXCEEDED;
      EtcdException failure =
          EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, lastFailure);
      fail(calls.outage(operation, timeout).orElse(failure));
    }
  }

  /** Ends a watch that the application does not have yet, by failing its creation. */
  private void fail(EtcdException failure) {
    finish(WatchState.ENDED);
    buffer.close();
    calls.completion().execute(() -> created.completeExceptionally(failure));
  }

  /** Ends the watch. Buffered events are still delivered. */
  void end(WatchEnd reason) {
    if (!isCreated) {
      fail(
          reason instanceof WatchEnd.Refused refused
              ? refused.failure()
              : WatchEndedException.of(reason));
      return;
    }
    log.debug("a watch ended: {}", reason);
    finish(WatchState.ENDED);
    buffer.end(reason);
    callbacks.execute(() -> notifyEnd(reason));
  }

  private void finish(WatchState state) {
    isOver = true;
    setState(state);
    Timer.stop(deadline);
    manager.forget(this);
    stopReading();
  }

  private void stopReading() {
    if (resync != null) {
      resync.stop();
      resync = null;
    }
    if (check != null) {
      check.cancel(true);
      check = null;
    }
  }

  @Override
  public void batchAvailable() {
    if (listener != null) {
      callbacks.execute(this::deliverNext);
    }
  }

  @Override
  public void roomAvailable() {
    manager.run(
        () -> {
          if (isOver) {
            return;
          }
          if (isParked) {
            isParked = false;
            manager.assign(this);
          } else if (resync != null) {
            resync.roomAvailable();
          }
        });
  }

  private void deliverNext() {
    WatchBatch batch = buffer.take();
    if (batch == null || listener == null) {
      return;
    }
    try {
      listener.onBatch(batch);
    } catch (Throwable e) {
      notifyError(e);
    } finally {
      buffer.release();
    }
  }

  private void notifyError(Throwable thrown) {
    log.warn("the listener of a watch failed", thrown);
    if (listener != null) {
      listener.onError(thrown); // the executor logs what this throws
    }
  }

  private void notifyEnd(WatchEnd reason) {
    if (listener == null || isClosedByUser.get()) {
      return;
    }
    try {
      listener.onEnd(reason);
    } catch (Throwable e) {
      notifyError(e);
    }
  }

  /** The future of {@link #start}. Cancelling it closes the watch. */
  private final class WatchCreation extends CompletableFuture<Watch> implements Blocking.Awaited {
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = super.cancel(mayInterruptIfRunning);
      if (cancelled) {
        close();
      }
      return cancelled;
    }

    @Override
    public EtcdException abandoned(Code code, String detail, Throwable cause) {
      String operation = WatchStream.WATCH.operation();
      return Blocking.abandoned(operation, WriteOutcome.NOT_APPLIED, code, detail, cause);
    }
  }
}
