package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A watch on a range of keys. It runs until it is closed. Safe for use by multiple threads.
 *
 * <p>A watch survives the loss of its endpoint, and leaves a member that falls behind: it moves to
 * another one, resumes at the next revision, and delivers each change exactly once. A disconnected
 * watch has not failed; see {@link #state} and {@link #disconnectedFor}. The watch ends by itself
 * only for one of the reasons in {@link WatchEnd}.
 *
 * <pre>{@code
 * Watch watch =
 *     kv.watch(
 *         KeyRange.prefix("orders/"),
 *         options -> options.startRevision(revision.next()),
 *         batch -> batch.forEachEvent(event -> System.out.println(event.revision())));
 * }</pre>
 */
public interface Watch extends AutoCloseable {
  /** Returns the watched keys. */
  KeyRange range();

  /**
   * Returns the header of the response with which a server first created this watch. It stays the
   * same when the watch resumes. A watch that begins by reading its range, such as an iterator with
   * {@link WatchOptions#currentFirst()}, has {@link ResponseHeader#NONE} until it was created after
   * the last page.
   */
  default ResponseHeader header() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement header");
  }

  /** Returns the current state of the watch. */
  WatchState state();

  /**
   * Returns how long ago the watch was last known to be current: it has delivered all changes that
   * were made before then. That is normally up to about one heartbeat, by default a second. It
   * grows while no member confirms that it is current, while the watch catches up, and while
   * changes wait for the network or the application.
   */
  default Duration staleness() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement staleness");
  }

  /**
   * Calls {@code listener} after each change of state from now on, on the connection's executor. To
   * miss none, register first and read {@link #state} afterwards.
   */
  default Subscription onStateChange(Consumer<WatchState> listener) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onStateChange");
  }

  /**
   * Returns the revision up to which all changes were consumed, which means that the listener has
   * returned. A watch that starts at the next revision receives all later changes. {@link
   * Revision#NONE} until a revision is known.
   */
  Revision revision();

  /**
   * Requests a progress notification from the server. When the server confirms that it has sent all
   * changes up to some revision, {@link #revision} advances to it. The watch also delivers a {@link
   * WatchEvent.Progress} if {@link WatchOptions#progressNotify()} was set.
   *
   * <p>Does nothing unless the watch is {@link WatchState#ACTIVE} or {@link WatchState#STALE}. Also
   * does nothing with etcd before 3.4.25 and 3.5.8, where the response could overtake changes, and
   * with etcd's gRPC proxy, which does not respond. If the watch started at a past revision, the
   * server may not respond until the store has a newer revision than when the watch was created.
   */
  void requestProgress();

  /**
   * Returns how long the watch has been disconnected or reading the range again; otherwise empty.
   */
  Optional<Duration> disconnectedFor();

  /** Returns why the watch ended by itself; empty if it did not. */
  Optional<WatchEnd> end();

  /**
   * Ends the watch, also on the server. Never blocks, and may be called from the listener. The
   * listener is not called again, but a call that is already running on another thread may
   * continue. Closing a watch twice has no effect.
   */
  @Override
  void close();
}
