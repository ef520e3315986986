package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A running watch, which notifies the application of every change to a key or a range of keys. It
 * runs until you close it. Thread-safe.
 *
 * <p>A watch delivers each change exactly once and in order. If the etcd member that serves the
 * watch fails or lags behind, the client resumes the watch on another member, at the next revision
 * that the watch needs. A disconnect is therefore not an error; {@link #state} and {@link
 * #disconnectedFor} report it. A watch ends by itself only for one of the reasons in {@link
 * WatchEnd}, for example because etcd has compacted the revisions that it needs.
 *
 * <p>To keep a watch running after a compaction, set {@link WatchOptions#resyncWhenCompacted()}
 * when you start it. The compacted changes are still lost, but the watch delivers the current
 * contents of the range in their place.
 *
 * <p>In this example, {@code revision} is the last revision that the application has processed:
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
   * Returns the header of the response with which etcd first created this watch. The header does
   * not change when the watch resumes after a disconnect.
   *
   * <p>This method returns {@link ResponseHeader#NONE} until etcd has created the watch. With
   * {@link WatchOptions#currentFirst()}, the client first delivers the current contents of the
   * range in pages, and creates the watch only after the application has processed the last page.
   * {@code KvClient.watch} waits for all of that, but {@code watchIterator} returns earlier, so
   * {@code iterator.watch().header()} is {@code NONE} while you iterate over those pages.
   */
  ResponseHeader header();

  /** Returns the current state of the watch. */
  WatchState state();

  /**
   * Returns how far out of date the watch may be. For example, a staleness of 3 s means that the
   * watch has delivered every change that is more than 3 s old, and may not have delivered newer
   * ones.
   *
   * <p>The value is an estimate that is based on the watch heartbeat, a small read with which the
   * client checks that the watch's member is up to date. The staleness normally stays below about
   * one heartbeat interval, which is 1 s by default. It grows while no member confirms that it is
   * up to date, while the watch is catching up on past revisions, and while changes are queued in
   * the network or waiting for the application.
   */
  Duration staleness();

  /**
   * Registers a listener that is called after each later change of the watch's state, on the
   * {@linkplain dev.rondo.etcd.kv.KvClient#executor client's executor}. To be sure that you miss no
   * state, register the listener first and then read {@link #state}.
   *
   * @return a subscription; close it to remove the listener
   */
  Subscription onStateChange(Consumer<WatchState> listener);

  /**
   * Returns the revision up to which the application has consumed all changes, or {@link
   * Revision#NONE} if no revision is known yet. A batch counts as consumed when the listener has
   * returned or, with an iterator, when you ask for the next batch.
   *
   * <p>To continue in a new watch without missing a change, start the new watch at {@code
   * revision().next()}. Do not do that while the revision is {@code NONE}, because the new watch
   * would start at revision 1. A watch with {@link WatchOptions#currentFirst()} has no revision
   * until its last initial page has been consumed. If you replace it before then, set {@code
   * currentFirst()} on the new watch instead of a start revision.
   */
  Revision revision();

  /**
   * Asks etcd for a progress notification, without waiting for it. When etcd confirms that it has
   * sent all changes up to some revision, {@link #revision} advances to that revision. If {@link
   * WatchOptions#progressNotify()} is set, the watch also delivers a {@link WatchEvent.Progress}
   * event.
   *
   * <p>This method has no effect in these cases:
   *
   * <ul>
   *   <li>The state of the watch is neither {@link WatchState#ACTIVE} nor {@link WatchState#STALE}.
   *   <li>The server runs etcd 3.4.0 to 3.4.24, or 3.5.0 to 3.5.7. The notification could overtake
   *       changes in those versions, so the client does not ask for it.
   *   <li>The server is etcd's gRPC proxy, which does not answer progress requests.
   * </ul>
   *
   * <p>A request can also go unanswered, so call this method again if you still need the
   * notification. For example, if the watch started at a past revision, requests may have no effect
   * until the first write after the watch's creation. A write to any key counts, even outside the
   * watched range.
   */
  void requestProgress();

  /**
   * Returns how long the watch has been in its current state if that state is {@link
   * WatchState#DISCONNECTED} or {@link WatchState#RESYNCING}. Returns an empty result in all other
   * states.
   */
  Optional<Duration> disconnectedFor();

  /**
   * Returns the reason why the watch has ended by itself. The result is empty if the watch is still
   * running, or if the application closed it first.
   */
  Optional<WatchEnd> end();

  /**
   * Stops the watch, and cancels it on the server. This method never blocks, and you may call it
   * from the listener. The listener is not called again, but a listener call that is already
   * running on another thread may still continue. Closing a watch again has no effect.
   */
  @Override
  void close();
}
