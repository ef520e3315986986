package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Watch} that the application holds. It is a thread-safe facade for a
 * {@link ResumableWatch}: it reads the state that the watch publishes, and turns requests such as
 * {@link #close} into tasks of the {@link WatchManager}.
 */
public final class WatchHandle implements Watch {
  private final WatchManager manager;
  private final ResumableWatch watch;

  /**
   * Creates a watch that has not started yet; see {@link #start}.
   *
   * @param listener null if an iterator or a subscription takes the events
   */
  public WatchHandle(
      Calls calls,
      Namespace namespace,
      KeyRange range,
      WatchOptions options,
      @Nullable WatchListener listener) {
    this.manager = WatchManager.of(calls);
    WatchAttempts attempts = new WatchAttempts(calls, this);
    WatchedRange watched = WatchedRange.of(calls, namespace, range);
    this.watch = new ResumableWatch(manager, calls, watched, options, listener, attempts);
  }

  /**
   * Creates a watch, waits until the server has created it, and returns an iterator over its
   * events.
   */
  public static WatchIterator iterate(
      Calls calls, Namespace namespace, KeyRange range, WatchOptions options) {
    WatchHandle handle = new WatchHandle(calls, namespace, range, options, null);
    Blocking.await(handle.start());
    return new BufferedWatchIterator(handle);
  }

  /**
   * Starts the watch. The returned future completes when a server has created the watch, and fails
   * if that takes longer than the call timeout. If the caller cancels the future or completes it in
   * another way, the watch is closed.
   *
   * <p>For a watch that {@linkplain RevisionListener#keepsTrying keeps trying}, the future
   * completes without waiting for a server.
   */
  public CompletableFuture<Watch> start() {
    OperationFuture<Watch> created = watch.attempts().callersFuture();
    created.onAbandoned(this::close);
    manager.tasks().execute(watch::start);
    return created;
  }

  /** Reads the range again, because the listener has not got or not processed some changes. */
  public void restart() {
    manager.tasks().execute(watch::restart);
  }

  /**
   * Sets the action that runs when a watch without a listener has a new batch or has ended. The
   * action must not block.
   */
  void onAvailable(Runnable action) {
    watch.delivery().onAvailable(action);
  }

  /**
   * Returns how many {@code CORRUPT} alarms the connection had seen when the watch last began to
   * read its range. That read has been checked against the damage that those alarms report.
   */
  public int alarmCountAtResync() {
    return watch.alarmCountAtResync();
  }

  /** Returns whether a server has ever created the watch. */
  public boolean wasCreated() {
    return watch.attempts().wasCreated();
  }

  /**
   * Returns why the last attempt of a watch that {@linkplain RevisionListener#keepsTrying keeps
   * trying} has failed. The result is empty if no attempt has failed, or if a server has created
   * the watch since.
   */
  public Optional<EtcdException> loadFailure() {
    return watch.attempts().loadFailure();
  }

  WatchBuffer buffer() {
    return watch.delivery().buffer();
  }

  @Override
  public void requestProgress() {
    manager.tasks().execute(watch::requestProgress);
  }

  @Override
  public KeyRange range() {
    return watch.range().names();
  }

  @Override
  public ResponseHeader header() {
    return watch.state().firstHeader();
  }

  @Override
  public WatchState state() {
    return watch.state().get();
  }

  @Override
  public Duration staleness() {
    return watch.state().staleness();
  }

  @Override
  public Subscription onStateChange(Consumer<WatchState> listener) {
    return onStateChange(listener, watch.range().calls().executor());
  }

  /** Like {@link #onStateChange(Consumer)}, but calls the listener on the given executor. */
  public Subscription onStateChange(Consumer<WatchState> listener, Executor on) {
    return watch.state().addListener(listener, on);
  }

  @Override
  public Revision revision() {
    return buffer().consumed();
  }

  @Override
  public Optional<Duration> disconnectedFor() {
    return watch.state().disconnectedFor();
  }

  @Override
  public Optional<WatchEnd> end() {
    return buffer().end();
  }

  @Override
  public void close() {
    if (watch.delivery().close()) {
      manager.tasks().execute(watch::closed);
      watch.attempts().cancelCaller();
    }
  }

  @Override
  public String toString() {
    return "Watch[range=%s, state=%s, revision=%s]".formatted(range(), state(), revision());
  }
}
