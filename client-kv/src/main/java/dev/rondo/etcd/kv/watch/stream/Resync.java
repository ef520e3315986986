package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.GrowingTimeout;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.range.RangeCursor;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current contents of a watched range page by page, and adds the pages to the watch's
 * buffer. Each further page is requested once the buffer is empty. When the buffer is empty after
 * the last page, the watch resumes at the revision after the read. Accessed only by tasks of the
 * {@link WatchManager}.
 */
final class Resync {
  private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

  // The range of the backoff before the second and later restarts.
  private static final Duration MIN_RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofMinutes(1);
  private static final double JITTER = 0.25;

  private final WatchManager manager;
  private final ResumableWatch watch;
  private final boolean isRestored;
  private final Backoff backoff;
  private final GrowingTimeout timeout; // for reading one page
  private final Backoff restartBackoff;
  private RangeCursor rest; // the keys that are not buffered yet
  private int restarts; // because the revision was compacted between two pages
  private Revision revision = Revision.NONE; // NONE until the first page is in the buffer
  private long readAt; // when the latest read of a first page started
  private RangeReader.@Nullable Page waiting; // a page that did not fit into the buffer
  private @Nullable CompletableFuture<RangeReader.Page> pendingPage;
  private @Nullable Timer retryTimer;
  private boolean isOver;

  /**
   * Creates a resync.
   *
   * @param isRestored whether the resync is needed because the store was replaced, for example by a
   *     restore from a backup
   */
  Resync(WatchManager manager, ResumableWatch watch, boolean isRestored) {
    this.manager = manager;
    this.watch = watch;
    this.isRestored = isRestored;
    this.backoff = new Backoff(manager.calls().scheduler());
    Duration ofCalls = watch.range().calls().settings().timeout();
    this.timeout = new GrowingTimeout(ofCalls, Durations.max(ofCalls, LONG_TIMEOUT));
    this.restartBackoff =
        new Backoff(manager.calls().scheduler(), MIN_RESTART_DELAY, MAX_RESTART_DELAY, JITTER);
    this.rest = firstPage(watch);
  }

  private static RangeCursor firstPage(ResumableWatch watch) {
    return watch.range().slotFilter().start(watch.options().bufferEvents());
  }

  void start() {
    retryTimer = null;
    if (revision.equals(Revision.NONE)) {
      readAt = manager.now();
    }
    pendingPage = watch.range().slotFilter().read(rest, timeout.current());
    manager.whenDone(pendingPage, this::pageReceived);
  }

  void startAfter(Duration delay) {
    retryTimer = manager.tasks().after(delay, this::start);
  }

  private void startLater() {
    startAfter(backoff.next());
  }

  boolean isRestored() {
    return isRestored;
  }

  private void pageReceived(RangeReader.@Nullable Page page, @Nullable Throwable failure) {
    pendingPage = null;
    if (isOver) {
      return;
    }
    if (page == null) {
      failed(failure);
      return;
    }
    backoff.reset();
    waiting = page;
    deliver(page);
  }

  private void failed(@Nullable Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      startLater();
      return;
    }
    WatchAttempts attempts = watch.attempts();
    attempts.failed(known);
    Code code = known.code();
    if (code == Code.RESPONSE_TOO_LARGE) {
      watch.end(new WatchEnd.TooLarge(Revision.of(watch.next())));
    } else if (code == Code.COMPACTED || code == Code.FUTURE_REVISION) {
      startOver(known);
    } else if (code == Code.MALFORMED_RESPONSE && !revision.equals(Revision.NONE)) {
      watch.end(new WatchEnd.Refused(known)); // the pages that were delivered may be incomplete
    } else if (attempts.preventsCreation(known) || attempts.isPermanentRejection(code)) {
      watch.end(new WatchEnd.Refused(known));
    } else {
      if (code == Code.DEADLINE_EXCEEDED || code == Code.SERVER_DEADLINE_EXCEEDED) {
        if (rest.size().keys() == 1) { // otherwise one large value could block the watch forever
          timeout.requestEnded(/* hasExpired= */ true);
        }
        rest = rest.with(rest.size().afterTimeout());
      }
      watch.loadFailed(known);
      startLater();
    }
  }

  /** Reads the range from its start, because the remaining pages cannot be read any more. */
  private void startOver(EtcdException cause) {
    boolean hadPages = !revision.equals(Revision.NONE);
    rest = firstPage(watch);
    revision = Revision.NONE;
    if (!hadPages || ++restarts == 1) {
      startLater();
    } else if (watch.shouldRestartResync(restarts, cause)) {
      startAfter(restartBackoff.next());
    }
  }

  private void deliver(RangeReader.Page page) {
    boolean isFirst = revision.equals(Revision.NONE);
    var event =
        new WatchEvent.Resynced(page.revision(), page.kvs(), isFirst, page.remaining(), isRestored);
    if (!watch.acceptPage(event, page.header())) {
      return;
    }
    waiting = null;
    revision = page.revision();
    rest = page.rest();
  }

  /** Called when the buffer has become empty, and so has room for the next page. */
  void roomAvailable() {
    if (waiting != null) {
      deliver(waiting);
    } else if (rest.isAtEnd()) {
      isOver = true;
      watch.resynced(revision, readAt);
    } else if (pendingPage == null && retryTimer == null) {
      start();
    }
  }

  void stop() {
    isOver = true;
    if (pendingPage != null) {
      pendingPage.cancel(true);
    }
    Timer.stop(retryTimer);
  }
}
