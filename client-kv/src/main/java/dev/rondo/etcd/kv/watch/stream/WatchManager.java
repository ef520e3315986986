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
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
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
 * move to other streams after a backoff, and each watch resumes at its next revision. The balancer
 * chooses the endpoint for a new stream, and avoids endpoints at which streams have recently ended.
 *
 * <p>All state is confined to a {@link TaskLoop}. A message from a stream is handled on the I/O
 * thread that received it, because handing a small message over to another thread costs as much as
 * handling it.
 */
final class WatchManager implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WatchManager.class);

  /**
   * The codes with which a stream fails if a message is too large for this client, for a proxy, or
   * for etcd itself.
   */
  private static final Set<Code> SIZE_FAILURES =
      Set.of(Code.RESPONSE_TOO_LARGE, Code.REQUEST_TOO_LARGE, Code.RESOURCE_EXHAUSTED);

  private static final String PROXY_ADVICE =
      ". If the endpoint is an etcd grpc-proxy, the proxy may still be using an earlier watch's token, which is no longer valid; restart the proxy, or connect to the members directly";

  private final Calls calls;
  private final TaskLoop tasks;
  private final WatchRegistry watches; // changed only by tasks of the TaskLoop
  private volatile boolean isClosed;

  // Accessed only by tasks of the TaskLoop.
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final DelayedWatches disconnected; // watches whose streams have ended

  /**
   * Watches that have failed individually. They have a separate backoff, so that they do not delay
   * the disconnected watches.
   */
  private final DelayedWatches failed;

  private final OversizedMessageSearch oversizedMessages = new OversizedMessageSearch();
  private final RestoreCheck restoreCheck;

  private final StreamReopener reopener; // creating a watch counts as a success
  private boolean isStaleLogged;
  private OptionalLong staleLoggedAt = OptionalLong.empty();
  private boolean isLoginLogged; // reset whenever a server creates a watch

  private WatchManager(Calls calls, WatchRegistry watches) {
    this.watches = watches;
    this.calls = calls;
    this.tasks = new TaskLoop(calls.scheduler(), this::close);
    this.restoreCheck = new RestoreCheck(this);
    this.reopener = new StreamReopener(tasks);
    this.disconnected = new DelayedWatches(reopener, this::assign);
    this.failed = new DelayedWatches(reopener.withOwnBackoff(), this::assign);
    calls.history().onReplaced(() -> tasks.execute(this::storeReplaced));
    calls.damage().onSuspected(() -> tasks.execute(this::damageSuspected));
  }

  /** Returns the connection's manager, and creates it if necessary. */
  static WatchManager of(Calls calls) {
    WatchRegistry watches = WatchRegistry.of(calls); // first, because shared() cannot be nested
    return calls.shared(WatchManager.class, () -> new WatchManager(calls, watches));
  }

  /**
   * Returns a reader for the checks that watches need. It uses the default call settings, because a
   * watch's own timeout is meant for its creation and may be far too short for a read.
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

  /**
   * Adds a watch and starts it. This method and the following ones must be called from a task of
   * the {@link TaskLoop}.
   */
  void add(ResumableWatch watch) {
    if (isClosed) {
      watch.end(new WatchEnd.ConnectionClosed());
      return;
    }
    watches.add(watch);
    if (watch.options().isCurrentFirst()) {
      watch.resync(false);
    } else {
      assign(watch);
    }
  }

  /** Assigns a watch to a stream immediately. */
  void assign(ResumableWatch watch) {
    OversizedMessageSearch.IsolatedGroup group = oversizedMessages.group(watch);
    for (WatchStream stream : streams) {
      if (stream.hasRoom(watch, group)) {
        stream.add(watch);
        return;
      }
    }
    WatchStream opened =
        new WatchStream(
            this, calls.avoiding(reopener.avoided()), group, watch.delivery().isForHints());
    streams.add(opened);
    opened.add(watch);
  }

  /** Assigns a watch whose stream has ended to another stream, after a backoff. */
  void assignLater(ResumableWatch watch) {
    disconnected.add(watch);
  }

  /** Assigns a watch that has failed individually to a stream, after a backoff. */
  void retryLater(ResumableWatch watch) {
    failed.add(watch);
  }

  /** Cancels a pending {@link #assignLater} or {@link #retryLater} for the watch. */
  void cancelAssignment(ResumableWatch watch) {
    disconnected.remove(watch);
    failed.remove(watch);
  }

  /** Removes a watch that has ended or was closed. */
  void forget(ResumableWatch watch) {
    watches.remove(watch);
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

  /**
   * Logs a warning that running watches have to wait because etcd rejects the client's credentials.
   * The warning is not repeated until a server has created a watch.
   */
  void loginRefused(EtcdException failure) {
    if (!isLoginLogged) {
      isLoginLogged = true;
      log.warn(
          "watches and caches get no changes until the credentials are accepted: {}. Correct the"
              + " credentials; the watches and caches then resume by themselves",
          failure.reason());
    }
  }

  /** Makes new streams avoid the member of this stream, until a server has created a watch. */
  void avoid(WatchStream stream) {
    stream.member().ifPresent(reopener::avoid);
  }

  /**
   * Moves watches that a member has not created in time to another member. There they get a
   * separate stream, so that they cannot delay other watches.
   *
   * @param isAlive whether the other watches on the stream stay. They do if the member is still
   *     sending messages for them, or if the whole member has stalled, in which case the balancer
   *     decides when they move. Otherwise they move now, because the stream may be stuck.
   */
  void creationsTimedOut(WatchStream stream, List<ResumableWatch> late, boolean isAlive) {
    String advice = calls.hasCredentials() ? PROXY_ADVICE : "";
    EtcdException failure =
        stream.failure(
            Code.DEADLINE_EXCEEDED, "the member did not create the watch in time" + advice);
    oversizedMessages.isolate(late);
    if (isAlive) {
      avoid(stream);
    } else {
      end(stream, failure);
    }
    late.forEach(watch -> watch.notCreated(failure));
  }

  /** Moves a watch that has received an invalid event to a separate stream. */
  void malformed(WatchStream stream, ResumableWatch watch, EtcdException failure) {
    log.warn(
        "invalid event from {}, moving its watch to another stream: {}. The watch resumes by"
            + " itself",
        stream.where(),
        failure.getMessage());
    avoid(stream);
    oversizedMessages.isolate(List.of(watch));
    watch.failed(failure);
  }

  /**
   * Closes a stream after an invalid response that could belong to any of its watches. All of its
   * watches move to another stream.
   */
  void malformed(WatchStream stream, EtcdException failure) {
    log.warn(
        "invalid response from {}, moving its watches to another stream: {}. The watches resume by"
            + " themselves",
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
   * Called when the stream of an isolated group has run for a while without an oversized message.
   * The group's watches may then share streams with all other watches again.
   */
  void searchEnded(OversizedMessageSearch.IsolatedGroup group) {
    oversizedMessages.clear(group);
  }

  /**
   * Logs a warning when the first stream becomes stale, and an INFO line when no stream is stale
   * any more. On a slow network link that happens repeatedly, so warnings are at least five minutes
   * apart.
   */
  void staleChanged(WatchStream changed) {
    boolean isAnyStale =
        streams.stream().anyMatch(stream -> stream.isStale() && !stream.isForHints());
    boolean isRecent =
        staleLoggedAt.isPresent()
            && calls.scheduler().since(staleLoggedAt.getAsLong()).toMinutes() < 5;
    if (isAnyStale && !isStaleLogged && !isRecent) {
      isStaleLogged = true;
      staleLoggedAt = OptionalLong.of(now());
      log.warn(
          "watches and caches may be out of date: {} has not confirmed in time that it is up to"
              + " date, and they cannot continue at another member. Check that member, whether the"
              + " cluster has a quorum, and whether the network link is saturated",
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
            + " watches end. Unless you have restored a backup, check whether etcd has lost its"
            + " data or the endpoints lead to another cluster",
        now.revision());
    watches.entries().forEach(watch -> watch.storeReplaced(now));
  }

  private void damageSuspected() {
    watches.entries().forEach(ResumableWatch::damageSuspected);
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
    watches.entries().forEach(watch -> watch.end(new WatchEnd.ConnectionClosed()));
  }
}
