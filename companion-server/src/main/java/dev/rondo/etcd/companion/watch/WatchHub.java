package dev.rondo.etcd.companion.watch;

import dev.rondo.etcd.companion.storage.Change;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.ResponseHeader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The watchers of all streams of one member.
 *
 * <p>A watcher is either synced or unsynced. Synced watchers are indexed here by their keys: the
 * thread that writes to the store looks up the watchers of each commit, and queues the changes for
 * their streams without blocking. Unsynced watchers belong to their {@link ServerWatchStream},
 * which reads the store's history for them at the client's pace, and returns them to the hub once
 * they have caught up.
 *
 * <p>This class is thread-safe. The writing thread shares a lock with the threads that add or
 * remove watchers, which hold it only briefly.
 */
public final class WatchHub {
  private final Store store;
  private final Executor executor;
  private final ScheduledExecutorService timer;
  private final WatchResponses watchResponses;
  private final WatchSettings settings;

  private final AtomicInteger watcherCount = new AtomicInteger();
  private final WatcherIndex synced = new WatcherIndex(); // guarded by this
  private long lastRevision; // the newest revision handed to synced watchers; guarded by this

  /**
   * Creates a hub that listens to the store.
   *
   * @param executor runs the streams on its own threads; the streams stop when it is shut down
   * @param timer schedules progress notifications; it should remove cancelled tasks
   * @param headers creates the response header for a revision
   */
  public WatchHub(
      Store store,
      Executor executor,
      ScheduledExecutorService timer,
      LongFunction<ResponseHeader> headers,
      WatchSettings settings) {
    this.store = store;
    this.executor = executor;
    this.timer = timer;
    this.watchResponses = new WatchResponses(store, headers, settings.fragmentBytes());
    this.settings = settings;
    this.lastRevision = store.revision();
    store.onCommit(this::announce);
    store.onLoad(this::restored);
  }

  /** Opens a stream that may watch all keys. */
  public ServerWatchStream open(ResponseStream responses) {
    return open(responses, keys -> {});
  }

  /**
   * Opens a stream, which is served until {@link ServerWatchStream#end}.
   *
   * @param checkRead throws an {@link dev.rondo.etcd.companion.error.EtcdErrorException} for keys
   *     that the client may not watch
   */
  public ServerWatchStream open(ResponseStream responses, Consumer<Interval> checkRead) {
    var stream = new ServerWatchStream(this, store, watchResponses, executor, responses, checkRead);
    stream.start(timer, settings.progressInterval());
    return stream;
  }

  /**
   * Called when the store's contents were replaced without a commit for each revision. Synced
   * watchers must read the revisions that they missed from the history.
   */
  private synchronized void restored() {
    long missed = lastRevision + 1;
    lastRevision = store.revision();
    for (var watcher : List.copyOf(synced.all())) {
      synced.remove(watcher);
      watcher.stream().enqueue(new StreamNotification.UnsyncedNotification(watcher, missed));
    }
  }

  private synchronized void announce(Store.Commit commit) {
    lastRevision = commit.revision();
    var changes = new LinkedHashMap<Watcher, List<Change>>();
    for (var change : commit.changes()) {
      synced.forEach(
          change.keyValue().getKey(),
          watcher -> {
            if (watcher.wants(change)) {
              changes.computeIfAbsent(watcher, first -> new ArrayList<>(1)).add(change);
            }
          });
    }
    changes.forEach((watcher, wanted) -> deliver(watcher, commit.revision(), wanted));
  }

  private void deliver(Watcher watcher, long revision, List<Change> changes) {
    if (!watcher.stream()
        .offer(new StreamNotification.CommitNotification(watcher, revision, changes))) {
      synced.remove(watcher);
      watcher.stream().enqueue(new StreamNotification.UnsyncedNotification(watcher, revision));
    }
  }

  /** Adds the watchers that have processed all revisions delivered so far, and returns them. */
  synchronized List<Watcher> join(List<Watcher> watchers) {
    var joined = watchers.stream().filter(watcher -> watcher.next > lastRevision).toList();
    joined.forEach(synced::add);
    return joined;
  }

  /** Removes a watcher if it is synced. It receives no more changes from the hub. */
  synchronized void leave(Watcher watcher) {
    synced.remove(watcher);
  }

  /** Queues a notification of the latest delivered revision, after all changes queued before. */
  synchronized void notifyProgress(
      ServerWatchStream stream, LongFunction<StreamNotification> notice) {
    stream.enqueue(notice.apply(lastRevision));
  }

  void countWatchers(int change) {
    watcherCount.addAndGet(change);
  }

  /** Returns the number of watchers, synced or not. */
  public int watcherCount() {
    return watcherCount.get();
  }

  /** Returns the number of synced watchers. */
  synchronized int synced() {
    return synced.all().size();
  }
}
