package dev.rondo.etcd.companion.watch;

import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.storage.Change;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watch stream of one client: its watchers and their positions.
 *
 * <p>All work is done by {@code turn()}, which runs on the hub's executor and never concurrently.
 * Other threads only add to a queue and schedule a run.
 *
 * <p>For a client that does not keep up, the stream remembers only one revision per watcher. It
 * drops the queued changes and reads them from the history once the client is ready. Until then, it
 * reads no requests.
 */
public final class ServerWatchStream {
  /** The maximum number of requests that wait to be processed. */
  private static final int REQUESTS = 16;

  private static final int NOTICES_PER_TURN = 128;

  /**
   * The maximum number of watchers that join the hub in one call, which blocks the writing thread.
   */
  private static final int JOINING = 512;

  private final WatchHub hub;
  private final Store store;
  private final WatchResponses watchResponses;
  private final ResponseStream outlet;
  private final Consumer<Interval> checkRead;
  private final CoalescingTask coalescingTask;

  // Filled by any thread, emptied by turn().
  private final Queue<WatchRequest> requests = new ConcurrentLinkedQueue<>();
  private final NotificationQueue notificationQueue = new NotificationQueue();
  private final AtomicBoolean ticked = new AtomicBoolean();
  private volatile boolean ended;
  private volatile @Nullable Future<?> ticks;

  // Used only by turn().
  private final Watchers watchers = new Watchers();
  private final UnsyncedWatchers unsynced;
  private final Queue<WatchResponse> outgoing = new ArrayDeque<>(); // at most those of one step
  private long announced; // the newest revision at which a watch was created
  private int compactedCount; // the number of compacted watchers
  private boolean released;

  ServerWatchStream(
      WatchHub hub,
      Store store,
      WatchResponses watchResponses,
      Executor executor,
      ResponseStream responses,
      Consumer<Interval> checkRead) {
    this.checkRead = checkRead;
    this.hub = hub;
    this.store = store;
    this.watchResponses = watchResponses;
    this.outlet = responses;
    this.unsynced = new UnsyncedWatchers(store);
    this.coalescingTask = new CoalescingTask(executor, this::turn);
  }

  void start(ScheduledExecutorService timer, Duration interval) {
    long nanos = interval.toNanos() + ThreadLocalRandom.current().nextLong(interval.toNanos() / 10);
    ticks = timer.scheduleAtFixedRate(this::tick, nanos, nanos, TimeUnit.NANOSECONDS);
    outlet.request(REQUESTS);
  }

  /**
   * Receives a request. No more requests may arrive than {@link ResponseStream#request} has
   * accepted.
   */
  public void receive(WatchRequest request) {
    requests.add(request);
    coalescingTask.schedule();
  }

  /** Continues after the response stream has become ready again. */
  public void resume() {
    coalescingTask.schedule();
  }

  /**
   * Ends the stream and releases its watchers. No more responses are sent. Calling it again has no
   * effect.
   */
  public void end() {
    ended = true;
    coalescingTask.schedule();
  }

  /** Returns false if the queue is full. Called with the hub's lock held. */
  boolean offer(StreamNotification.CommitNotification commitNotification) {
    boolean taken = notificationQueue.offer(commitNotification);
    if (taken) {
      coalescingTask.schedule();
    }
    return taken;
  }

  /** Called with the hub's lock held. */
  void enqueue(StreamNotification streamNotification) {
    notificationQueue.add(streamNotification);
    coalescingTask.schedule();
  }

  private void tick() {
    if (ticked.compareAndSet(false, true)) {
      hub.notifyProgress(this, StreamNotification.ProgressTick::new);
    }
  }

  private void turn() {
    try {
      if (!ended) {
        flush();
        readNotices();
        readRequest();
        catchUp();
      }
    } catch (RuntimeException e) {
      // The call may have been closed concurrently. Then there is no client to notify.
      ended = true;
      outlet.fail(e);
    }
    if (ended) {
      release();
    } else if (hasWork()) {
      coalescingTask.schedule();
    }
  }

  private boolean hasWork() {
    return !notificationQueue.isEmpty()
        || (isClear() && !(requests.isEmpty() && unsynced.isEmpty()));
  }

  /** Returns whether all responses are sent and the client is ready for more. */
  private boolean isClear() {
    return outgoing.isEmpty() && outlet.isReady();
  }

  private void send(WatchResponse response) {
    outgoing.add(response);
    flush();
  }

  private void flush() {
    while (!outgoing.isEmpty() && outlet.isReady()) {
      outlet.send(outgoing.remove());
    }
  }

  private void release() {
    if (!released) {
      released = true;
      var timer = ticks;
      if (timer != null) {
        timer.cancel(false);
      }
      watchers.all().forEach(hub::leave);
      hub.countWatchers(-watchers.all().size());
    }
    notificationQueue.clear();
    requests.clear();
    outgoing.clear();
  }

  // Notifications

  private void readNotices() {
    for (int i = 0; i < NOTICES_PER_TURN; i++) {
      var streamNotification = notificationQueue.poll();
      if (streamNotification == null) {
        return;
      }
      if (streamNotification instanceof StreamNotification.CommitNotification commitNotification) {
        deliver(commitNotification);
      } else if (streamNotification
          instanceof StreamNotification.UnsyncedNotification unsyncedNotification) {
        becomeUnsynced(unsyncedNotification.watcher(), unsyncedNotification.revision());
      } else if (streamNotification
          instanceof StreamNotification.ProgressNotification progressNotification) {
        answerProgress(progressNotification.revision());
      } else if (streamNotification instanceof StreamNotification.ProgressTick progressTick) {
        notifyQuietWatchers(progressTick.revision());
      }
    }
  }

  private void deliver(StreamNotification.CommitNotification commitNotification) {
    var watcher = commitNotification.watcher();
    boolean readsHistory = unsynced.contains(watcher);
    if (watcher.isOver() || readsHistory || commitNotification.revision() < watcher.next) {
      return;
    }
    if (isClear()) {
      respond(watcher, commitNotification.revision(), commitNotification.changes());
      watcher.next = commitNotification.revision() + 1;
    } else {
      hub.leave(watcher);
      becomeUnsynced(watcher, commitNotification.revision());
    }
  }

  /**
   * Moves a watcher to the unsynced ones. It has processed everything before {@code revision},
   * unless it was unsynced already.
   */
  private void becomeUnsynced(Watcher watcher, long revision) {
    if (!watcher.isOver() && unsynced.add(watcher)) {
      watcher.next = Math.max(watcher.next, revision);
    }
  }

  private void respond(Watcher watcher, long revision, List<Change> changes) {
    watcher.quiet = false;
    outgoing.addAll(watchResponses.events(watcher, revision, changes));
    flush();
  }

  /** Like etcd, responds only if every watcher of the stream is synced. */
  private void answerProgress(long revision) {
    boolean synced = unsynced.isEmpty() && compactedCount == 0 && !watchers.isEmpty();
    if (synced && revision >= announced) {
      send(watchResponses.progressOfAll(revision));
    }
  }

  private void notifyQuietWatchers(long revision) {
    ticked.set(false);
    if (!isClear()) {
      return;
    }
    for (var watcher : watchers.all()) {
      boolean synced = !unsynced.contains(watcher) && !watcher.isCompacted;
      if (watcher.wantsProgress() && watcher.quiet && synced && revision >= announced) {
        send(watchResponses.progress(watcher.id(), revision));
      }
      watcher.quiet = true;
    }
  }

  // Requests

  private void readRequest() {
    var request = isClear() ? requests.poll() : null;
    if (request == null) {
      return;
    }
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST ->
          hub.notifyProgress(this, StreamNotification.ProgressNotification::new);
      case REQUESTUNION_NOT_SET -> {
        // etcd ignores unknown requests.
      }
    }
    outlet.request(1);
  }

  private void create(WatchCreateRequest request) {
    long revision = store.revision();
    var refusal = refusal(request);
    if (refusal != null) {
      send(watchResponses.refused(refusal, revision));
      return;
    }
    var watcher = watchers.create(this, request, revision);
    hub.countWatchers(1);
    announced = revision;
    // Changes that the hub queues from now on are processed in a later turn, so the client receives
    // the creation first.
    if (hub.join(List.of(watcher)).isEmpty()) {
      unsynced.add(watcher);
    }
    send(watchResponses.created(watcher.id(), revision));
  }

  private @Nullable String refusal(WatchCreateRequest request) {
    try {
      checkRead.accept(Watchers.keys(request));
    } catch (EtcdErrorException e) {
      return e.error().goText();
    }
    return watchers.refusal(request);
  }

  private void cancel(long id) {
    var watcher = watchers.remove(id);
    if (watcher == null) {
      return;
    }
    watcher.canceled = true;
    hub.leave(watcher);
    hub.countWatchers(-1);
    unsynced.remove(watcher);
    if (watcher.isCompacted) {
      compactedCount--;
    }
    send(watchResponses.canceled(id));
  }

  // History

  private void catchUp() {
    if (unsynced.isEmpty() || !isClear()) {
      return;
    }
    cancelCompacted();
    if (unsynced.isEmpty() || !isClear()) {
      return;
    }
    try {
      catchUp(unsynced.readMissed());
    } catch (EtcdErrorException e) {
      return; // compacted concurrently: the next turn cancels those watchers
    }
    rejoin();
  }

  private void cancelCompacted() {
    for (var watcher : unsynced.compacted()) {
      if (!isClear()) {
        return;
      }
      unsynced.remove(watcher);
      watcher.isCompacted = true;
      compactedCount++;
      send(watchResponses.compacted(watcher.id(), store.compactRevision()));
    }
  }

  private void catchUp(UnsyncedWatchers.MissedChanges missedChanges) {
    long revision = store.revision();
    missedChanges
        .missed()
        .forEach(
            (watcher, changes) -> {
              if (isClear()) {
                watcher.next = sendMissed(watcher, revision, changes, missedChanges.through());
              } else {
                watcher.next = changes.get(0).revision();
              }
            });
  }

  /** Returns the next revision that the watcher needs. */
  private long sendMissed(Watcher watcher, long revision, List<Change> changes, long through) {
    int fitting = watchResponses.fitting(watcher, changes);
    respond(watcher, revision, changes.subList(0, fitting));
    return fitting < changes.size() ? changes.get(fitting).revision() : through + 1;
  }

  private void rejoin() {
    var caughtUp = unsynced.caughtUp();
    for (int i = 0; i < caughtUp.size(); i += JOINING) {
      var some = caughtUp.subList(i, Math.min(i + JOINING, caughtUp.size()));
      hub.join(some).forEach(unsynced::remove);
    }
  }

  /** Returns how many notifications, responses and requests are queued. */
  int waiting() {
    return notificationQueue.size() + outgoing.size() + requests.size();
  }
}
