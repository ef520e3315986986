package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchEnd;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes all watches of a connection over a few gRPC streams. When a stream ends, its watches
 * move to other streams after a backoff, and each resumes at its next revision. The balancer
 * chooses the endpoint of a stream, but avoids those where streams ended recently.
 *
 * <p>All state is confined to a {@link TaskLoop}. Messages from streams are handled on the I/O
 * thread that received them, because handing a small message over to another thread costs as much
 * as handling it.
 */
final class WatchManager implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WatchManager.class);

  /**
   * How a stream ends if a message is too large for this client, for a proxy, or for etcd itself.
   */
  private static final Set<Code> SIZE_FAILURES =
      Set.of(Code.RESPONSE_TOO_LARGE, Code.REQUEST_TOO_LARGE, Code.RESOURCE_EXHAUSTED);

  private final Calls calls;
  private final TaskLoop tasks;
  private volatile boolean isClosed;

  // Accessed only by tasks.
  private final Set<ResumableWatch> watches = new LinkedHashSet<>();
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final DelayedWatches disconnected; // their streams ended
  private final DelayedWatches failed; // alone, so they do not delay those of other streams
  private final OversizedMessageSearch oversizedMessages = new OversizedMessageSearch();
  private final RestoreCheck restoreCheck;

  private final StreamReopener reopener; // a created watch counts as a success
  private boolean isStaleLogged;
  private OptionalLong staleLoggedAt = OptionalLong.empty();
  private boolean isLoginLogged; // since a watch was last created

  WatchManager(Calls calls) {
    this.calls = calls;
    this.tasks = new TaskLoop(calls.scheduler(), this::close);
    this.restoreCheck = new RestoreCheck(this);
    this.reopener = new StreamReopener(tasks);
    this.disconnected = new DelayedWatches(reopener, this::assign);
    this.failed = new DelayedWatches(reopener.withOwnBackoff(), this::assign);
    calls.history().onReplaced(() -> tasks.execute(this::storeReplaced));
  }

  /**
   * Returns a reader for checks that watches need. It has the default timeout: that of a watch is
   * for its creation, and may be far too short for a read.
   */
  static RangeReader reader(Calls calls) {
    return new RangeReader(
        calls.with(CallSettings.DEFAULT).background(),
        Namespace.ROOT,
        Rpcs.Watch.STREAM.operation());
  }

  TaskLoop tasks() {
    return tasks;
  }

  /** Passes the result or the failure of a call to {@code then}, in a task. */
  <T> void whenDone(CompletableFuture<T> call, BiConsumer<T, Throwable> then) {
    var unused =
        call.whenComplete((result, failure) -> tasks.execute(() -> then.accept(result, failure)));
  }

  long now() {
    return calls.scheduler().nanoTime();
  }

  Calls calls() {
    return calls;
  }

  /** Adds a watch and starts it. Must be called by a task, like the methods below. */
  void add(ResumableWatch watch) {
    if (isClosed) {
      watch.end(new WatchEnd.ConnectionClosed());
      return;
    }
    watches.add(watch);
    WatchRegistry.of(calls).add(watch.state());
    if (watch.options().isCurrentFirst()) {
      watch.resync(false);
    } else {
      assign(watch);
    }
  }

  /** Assigns a watch to a stream immediately. */
  void assign(ResumableWatch watch) {
    OversizedMessageSearch.Half half = oversizedMessages.half(watch);
    for (WatchStream stream : streams) {
      if (stream.hasRoom(half)) {
        stream.add(watch);
        return;
      }
    }
    WatchStream opened = new WatchStream(this, calls.avoiding(reopener.avoided()), half);
    streams.add(opened);
    opened.add(watch);
  }

  /** Assigns a watch whose stream ended to another one after a backoff. */
  void assignLater(ResumableWatch watch) {
    disconnected.add(watch);
  }

  /** Assigns a watch that failed alone to a stream after a backoff. */
  void retryLater(ResumableWatch watch) {
    failed.add(watch);
  }

  /** Removes a watch from those that wait for a stream. */
  void cancelAssignment(ResumableWatch watch) {
    disconnected.remove(watch);
    failed.remove(watch);
  }

  /** Removes a watch that is over. */
  void forget(ResumableWatch watch) {
    watches.remove(watch);
    WatchRegistry.of(calls).remove(watch.state());
    oversizedMessages.forget(watch);
  }

  /** Closes a stream that has no more watches. */
  void close(WatchStream empty) {
    streams.remove(empty);
    empty.stop("no more watches");
  }

  /** Called when a server has created a watch. */
  void watchCreated(WatchStream stream) {
    if (isStaleLogged) {
      staleChanged(stream);
    }
    isLoginLogged = false;
    reopener.avoidNone();
  }

  /** Called when a running watch has to wait, because the login of its client is refused. */
  void loginRefused(EtcdException failure) {
    if (!isLoginLogged) {
      isLoginLogged = true;
      log.warn(
          "watches and caches get no changes until the credentials are accepted: {}",
          failure.reason());
    }
  }

  /** Makes the next stream avoid the endpoint of this one, until a watch was created. */
  void avoid(WatchStream stream) {
    stream.member().ifPresent(reopener::avoid);
  }

  /**
   * Moves watches that a member did not create in time to another one, where they share a stream
   * with no others that they could hold up.
   *
   * @param isAlive whether the member sends messages for the other watches of the stream, which
   *     stay then. Otherwise they move as well, because the stream may be stuck.
   */
  void creationsTimedOut(WatchStream stream, List<ResumableWatch> late, boolean isAlive) {
    EtcdException failure =
        stream.failure(Code.DEADLINE_EXCEEDED, "the member did not create the watch in time");
    oversizedMessages.isolate(late);
    if (isAlive) {
      avoid(stream);
    } else {
      end(stream, failure);
    }
    late.forEach(watch -> watch.notCreated(failure));
  }

  /** Moves a watch to a stream of its own after an invalid event. */
  void malformed(WatchStream stream, ResumableWatch watch, EtcdException failure) {
    log.warn(
        "invalid event from {}, moving its watch to another stream: {}",
        stream.where(),
        failure.getMessage());
    avoid(stream);
    oversizedMessages.isolate(List.of(watch));
    watch.failed(failure);
  }

  /** Ends a stream after an invalid response that may be for any of its watches. */
  void malformed(WatchStream stream, EtcdException failure) {
    log.warn(
        "invalid response from {}, moving its watches to another stream: {}",
        stream.where(),
        failure.getMessage());
    end(stream, failure);
  }

  private void end(WatchStream stream, EtcdException failure) {
    ended(stream, failure);
    stream.stop("its watches moved to another stream");
  }

  void ended(WatchStream stream, @Nullable EtcdException failure) {
    if (!streams.remove(stream)) {
      return;
    }
    log.debug("a watch stream to {} ended", stream.where(), failure);
    avoid(stream);
    List<ResumableWatch> left = stream.abandon();
    if (failure != null && !stream.isFragmented() && SIZE_FAILURES.contains(failure.code())) {
      oversizedMessages.askForFragments(left);
    } else if (failure != null && failure.code() == Code.RESPONSE_TOO_LARGE) {
      oversizedMessages.add(left);
    }
    for (ResumableWatch watch : left) {
      if (oversizedMessages.isFound(watch)) {
        oversizedMessages.forget(watch);
        watch.missedChanges(new WatchEnd.TooLarge(Revision.of(watch.next())));
      } else {
        watch.streamEnded(failure);
      }
    }
  }

  /**
   * Called when a stream has run for a while without an oversized message. Its watches may share
   * streams with all others again.
   */
  void searchEnded(OversizedMessageSearch.Half half) {
    oversizedMessages.clear(half);
  }

  /**
   * Logs one line when the first stream becomes stale, and one when none is any more. On a slow
   * line that keeps happening, so warnings are five minutes apart.
   */
  void staleChanged(WatchStream changed) {
    boolean isAnyStale = streams.stream().anyMatch(WatchStream::isStale);
    boolean isRecent =
        staleLoggedAt.isPresent()
            && calls.scheduler().since(staleLoggedAt.getAsLong()).toMinutes() < 5;
    if (isAnyStale && !isStaleLogged && !isRecent) {
      isStaleLogged = true;
      staleLoggedAt = OptionalLong.of(now());
      log.warn(
          "watches and caches may be out of date: no member has confirmed in time that it is up to"
              + " date, so they stay on {}. Check whether the cluster has a quorum, and whether the"
              + " network link is saturated",
          changed.where());
    } else if (!isAnyStale && isStaleLogged) {
      isStaleLogged = false;
      log.info("watches and caches are no longer stale, and are served by {}", changed.where());
    }
  }

  RestoreCheck restoreCheck() {
    return restoreCheck;
  }

  /** Resyncs or ends all watches that began on the previous store. */
  private void storeReplaced() {
    RestoreDetector.StorePosition now = calls.history().latest();
    log.warn(
        "the store was replaced, for example by a restore from a backup, and is at revision {};"
            + " caches and watches with resyncWhenCompacted() read their ranges again, and other"
            + " watches end",
        now.revision());
    List.copyOf(watches).forEach(watch -> watch.storeReplaced(now));
  }

  /** Called when the connection closes. */
  @Override
  public void close() {
    isClosed = true;
    tasks.executeInline(this::shutDown);
  }

  private void shutDown() {
    List<WatchStream> open = List.copyOf(streams);
    streams.clear();
    open.forEach(stream -> stream.stop("the connection was closed"));
    List.copyOf(watches).forEach(watch -> watch.end(new WatchEnd.ConnectionClosed()));
  }
}
