package dev.rondo.etcd.lease.watch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.GrowingTimeout;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches all bound keys of a connection over one stream, and opens a new stream when that stream
 * fails. Thread-safe: all state is confined to a task loop.
 *
 * <p>The watcher only tells its listeners when a key may have changed, and they then read the key.
 * It therefore does not have to track revisions, and does not depend on history that a compaction
 * or a restore from a backup may remove.
 */
public final class BoundKeyWatcher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BoundKeyWatcher.class);

  private static final Duration MAX_BACKOFF_AFTER_REFUSAL = Duration.ofMinutes(1);
  private static final Duration MIN_CREATION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_CREATION_TIMEOUT = Duration.ofSeconds(40);

  /**
   * Receives the changes of one key. It is called on the connection's scheduler, and must not
   * block.
   */
  public interface KeyListener {
    /**
     * Called when the key was put. {@code lease} is the lease that the put attached the key to, or
     * {@link LeaseId#NONE}.
     */
    void onPut(LeaseId lease, Bytes value);

    /**
     * Called when the listener should read the key: after the key was deleted, and when a watch
     * starts or resumes, because changes may have been missed before that.
     */
    void onPossibleChange();
  }

  private final class WatchedKey {
    final List<KeyListener> listeners = new ArrayList<>(1);
    final Backoff refusals = new Backoff(calls.scheduler(), MAX_BACKOFF_AFTER_REFUSAL);
    boolean isRefused; // the watch was rejected, and no read has succeeded since
    boolean isDenialLogged;
  }

  private final Calls calls;
  private final TaskLoop tasks;

  // Confined to the task loop.
  private final Map<Bytes, WatchedKey> keys = new LinkedHashMap<>();
  private final StreamReopener reopener; // a created watch counts as a success
  private @Nullable BoundKeyStream stream; // null if there are no keys, or during a backoff
  private final GrowingTimeout creationTimeout =
      new GrowingTimeout(MIN_CREATION_TIMEOUT, MAX_CREATION_TIMEOUT);

  private BoundKeyWatcher(Calls calls) {
    this.calls = calls;
    this.tasks = new TaskLoop(calls.scheduler(), this::close);
    this.reopener = new StreamReopener(tasks);
    calls.history().onReplaced(() -> tasks.execute(this::storeReplaced));
  }

  /**
   * Reopens the stream after etcd has been restored from a backup. A proxy keeps its watches open
   * through a restore, and they would wait for revisions that the restored cluster no longer has.
   */
  private void storeReplaced() {
    if (stream != null) {
      open();
    }
  }

  /**
   * Returns the watcher for the connection behind {@code calls}. There is one watcher per
   * connection.
   */
  public static BoundKeyWatcher of(Calls calls) {
    return calls.shared(
        BoundKeyWatcher.class,
        () -> new BoundKeyWatcher(calls.with(CallSettings.DEFAULT).background()));
  }

  /**
   * Starts notifying {@code listener} of changes to {@code key}. As soon as the key is being
   * watched, the listener gets an initial call of {@link KeyListener#onPossibleChange}.
   */
  public void add(Bytes key, KeyListener listener) {
    tasks.execute(
        () -> {
          List<KeyListener> listeners = keys.computeIfAbsent(key, k -> new WatchedKey()).listeners;
          listeners.add(listener);
          if (stream == null) {
            open();
          } else if (stream.isWatching(key)) {
            listener.onPossibleChange();
          } else {
            stream.add(key);
          }
        });
  }

  /** Stops notifying {@code listener}. */
  public void remove(Bytes key, KeyListener listener) {
    tasks.execute(
        () -> {
          WatchedKey watched = keys.get(key);
          if (watched != null
              && watched.listeners.remove(listener)
              && watched.listeners.isEmpty()) {
            forget(key);
          }
        });
  }

  private void forget(Bytes key) {
    keys.remove(key);
    if (keys.isEmpty()) {
      closeStream();
    } else if (stream != null) {
      stream.remove(key);
    }
  }

  TaskLoop tasks() {
    return tasks;
  }

  /**
   * Returns the listeners of a key. This method and the methods below, except {@link #close}, must
   * be called on the task loop.
   */
  List<KeyListener> listeners(Bytes key) {
    WatchedKey watched = keys.get(key);
    return watched == null ? List.of() : watched.listeners;
  }

  private void open() {
    closeStream();
    BoundKeyStream opened =
        new BoundKeyStream(this, calls.avoiding(reopener.avoided()), creationTimeout.current());
    stream = opened;
    keys.keySet().forEach(opened::add);
  }

  private void reopenLater() {
    closeStream();
    reopener.afterBackoff(this::open);
  }

  private void closeStream() {
    reopener.cancel();
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  void created(Bytes key) {
    reopener.avoidNone();
    WatchedKey watched = keys.get(key);
    if (watched != null) {
      watched.isRefused = false;
      watched.refusals.reset();
      watched.listeners.forEach(KeyListener::onPossibleChange);
    }
  }

  /**
   * Replaces a stream that has not answered a create request in time. The next stream gets a longer
   * timeout, because etcd may merely be slow.
   */
  void timedOut(BoundKeyStream silent) {
    creationTimeout.requestEnded(/* hasExpired= */ true);
    replace(silent, null);
  }

  /** Replaces a stream that has ended, or on which the server has cancelled a watch. */
  void failed(BoundKeyStream failed, @Nullable EtcdException reason) {
    creationTimeout.requestEnded(/* hasExpired= */ false);
    replace(failed, reason);
  }

  private void replace(BoundKeyStream failed, @Nullable EtcdException reason) {
    log.debug("the stream that watches the bound keys has failed; reopening it", reason);
    failed.member().ifPresent(reopener::avoid);
    reopenLater();
  }

  /**
   * Handles a watch that the server has rejected. Either the stream's auth token has expired, or
   * the user may not read the key, and etcd 3.4 reports the same error for both. A read of the key
   * tells the two cases apart, and fetches a new token if necessary. The stream is reopened only
   * after that read has succeeded, so the watches of the other keys are not disturbed in the
   * meantime.
   */
  void refused(Bytes key) {
    WatchedKey watched = keys.get(key);
    if (watched != null && !watched.isRefused) {
      watched.isRefused = true;
      readLater(key, watched);
    }
  }

  private void readLater(Bytes key, WatchedKey watched) {
    var unused = tasks.after(watched.refusals.next(), () -> read(key, watched));
  }

  private void read(Bytes key, WatchedKey watched) {
    if (isStillRefused(key, watched)) {
      RangeRequest count =
          RangeRequest.newBuilder().setKey(Wire.bytes(key)).setCountOnly(true).build();
      var unused =
          calls
              .call(Rpcs.Kv.GET, count, RangeResponse::getCount)
              .whenCompleteAsync((found, failure) -> readEnded(key, watched, failure), tasks);
    }
  }

  private void readEnded(Bytes key, WatchedKey watched, @Nullable Throwable failure) {
    if (!isStillRefused(key, watched)) {
      return;
    }
    if (failure == null) {
      watched.isRefused = false;
      if (stream != null) {
        reopenLater();
      }
      return;
    }
    if (failure instanceof EtcdException known
        && known.code() == Code.PERMISSION_DENIED
        && !watched.isDenialLogged) {
      watched.isDenialLogged = true;
      log.warn(
          "the etcd user may not read a key that is bound to a lease, so the client cannot notice"
              + " if the key is deleted and restore it; grant the user readwrite permission for the"
              + " key");
    }
    readLater(key, watched);
  }

  private boolean isStillRefused(Bytes key, WatchedKey watched) {
    return keys.get(key) == watched && watched.isRefused;
  }

  /** Called when the connection closes. */
  @Override
  public void close() {
    tasks.executeInline(
        () -> {
          keys.clear();
          closeStream();
        });
  }
}
