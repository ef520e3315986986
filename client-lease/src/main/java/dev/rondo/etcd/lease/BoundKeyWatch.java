package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.stream.HintListener;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one bound key, and starts a new watch whenever the previous one has ended. It needs no
 * history: after each gap, the {@link KeyBinding} reads the key. Confined to the lease's task loop,
 * except for the listener methods.
 */
final class BoundKeyWatch implements HintListener {
  private static final Logger log = LoggerFactory.getLogger(BoundKeyWatch.class);

  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);
  private static final WatchOptions OPTIONS = WatchOptions.of(options -> {});

  /** Gives a slow etcd several attempts to create the watch, each with a longer timeout. */
  private static final CallSettings SETTINGS =
      CallSettings.DEFAULT.with(call -> call.timeout(Duration.ofMinutes(2)));

  private final Calls calls;
  private final TaskLoop tasks;
  private final KeyRange range;
  private final Consumer<KeyValue> onPut;
  private final Runnable onPossibleChange;
  private final Backoff backoff;
  private @Nullable WatchHandle watch; // null once closed
  private @Nullable Timer restart;
  private boolean isDenialLogged;

  /**
   * Creates a watch that does nothing until {@link #start} is called.
   *
   * @param key includes the namespace prefix
   * @param onPossibleChange called after the key was deleted, and whenever the watch starts or
   *     resumes
   */
  BoundKeyWatch(
      Calls calls, TaskLoop tasks, Bytes key, Consumer<KeyValue> onPut, Runnable onPossibleChange) {
    this.calls = calls.with(SETTINGS).background();
    this.tasks = tasks;
    // An interval, so that etcd's gRPC proxy does not merge this watch with an ordinary watch of
    // the key. The option unmergedWatches would need permission for more than this one key.
    this.range = KeyRange.interval(key, key.append(Bytes.of((byte) 0)));
    this.onPut = onPut;
    this.onPossibleChange = onPossibleChange;
    this.backoff = new Backoff(calls.scheduler(), MAX_BACKOFF);
  }

  void start() {
    watch = new WatchHandle(calls, Namespace.ROOT, range, OPTIONS, this);
    var unused = watch.start().whenCompleteAsync((created, failure) -> started(failure), tasks);
  }

  private void started(@Nullable Throwable failure) {
    if (failure == null) {
      backoff.reset();
      onPossibleChange.run();
    } else {
      startAgain(failure);
    }
  }

  @Override
  public void onBatch(WatchBatch batch) {
    for (WatchEvent event : batch.events()) {
      tasks.execute(
          event instanceof WatchEvent.Put put ? () -> onPut.accept(put.kv()) : onPossibleChange);
    }
  }

  @Override
  public void onEnd(WatchEnd end) {
    tasks.execute(
        () -> startAgain(end instanceof WatchEnd.Refused refused ? refused.failure() : null));
  }

  private void startAgain(@Nullable Throwable failure) {
    if (watch == null) {
      return;
    }
    log.debug("the watch of a bound key has ended; starting a new one", failure);
    if (failure instanceof EtcdException known
        && known.code() == Code.PERMISSION_DENIED
        && !isDenialLogged) {
      isDenialLogged = true;
      log.warn(
          "the etcd user may not read a key that is bound to a lease, so the client cannot notice"
              + " if the key is deleted and restore it; grant the user readwrite permission for the"
              + " key");
    }
    restart = tasks.after(backoff.next(), this::start);
  }

  void close() {
    Timer.stop(restart);
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
