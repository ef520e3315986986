package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.NamedSubscription;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.CacheStatus;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.range.SlotFilter;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.stream.RevisionListener;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link KeyCache}, as a listener on a single watch. The cache does not load
 * its range itself. The watch first delivers the current contents of the range and then the
 * changes, and it delivers the contents again whenever it has missed changes.
 */
public final class WatchedKeyCache implements KeyCache {
  private static final Logger log = LoggerFactory.getLogger(WatchedKeyCache.class);
  private static final int MAX_BUFFERED_EVENTS = 100_000;

  private final Calls calls;
  private final Namespace namespace;
  private final KeyRange range;
  private final CacheOptions options;
  private final CacheContents contents;
  private final WatchHandle watch;
  private final CacheWaiters waiters;
  private volatile @Nullable CacheEnd end; // written by the watch's listener
  private final CompletableFuture<Void> handedOut = new CompletableFuture<>();

  // Tells the state listeners of the state changes that the watch does not cause.
  private final Listeners<WatchHandle> stateRechecks = new Listeners<>("state changes");

  /** Creates a cache that has not started yet; see {@link #start}. */
  public WatchedKeyCache(
      Calls calls,
      Namespace namespace,
      KeyRange range,
      CacheOptions options,
      @Nullable CacheMirror mirror) {
    this.contents = new CacheContents(mirror, calls.damage());
    this.calls = calls;
    this.namespace = namespace;
    this.range = range;
    this.options = options;
    Calls background = calls.background();
    var how =
        WatchOptions.of(
            watched -> watched.currentFirst().progressNotify().bufferEvents(MAX_BUFFERED_EVENTS));
    this.watch = new WatchHandle(background, namespace, range, how, new ContentsListener());
    var keys = new SlotFilter(background, namespace, range, "cache");
    this.waiters = new CacheWaiters(background, keys, contents, watch);
  }

  /**
   * Starts the cache. The future completes when the range has been loaded and is being watched, or
   * immediately if {@code keepTrying} is set.
   */
  public CompletableFuture<KeyCache> start() {
    var started =
        new OperationFuture<KeyCache>(
            "cache", WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
    started.onAbandoned(this::close);
    CacheRegistry.of(calls).add(this);
    var unused =
        watch
            .start()
            .whenComplete(
                (created, failure) -> {
                  if (failure != null) {
                    CacheRegistry.of(calls).remove(this);
                  } else {
                    handedOut.complete(null);
                  }
                  started.end(this, failure == null ? null : notCreated(failure));
                });
    return started;
  }

  private Throwable notCreated(Throwable failure) {
    CacheEnd reason = end;
    if (reason != null) {
      return CacheEndedException.of(reason, options);
    }
    if (!(failure instanceof EtcdException known)) {
      return failure;
    }
    Code code = known.code();
    if (code == Code.CLOSED) {
      return CacheEndedException.of(new CacheEnd.ConnectionClosed(), options);
    }
    boolean isOutage = code == Code.UNAVAILABLE && !(known instanceof MisconfigurationException);
    if (code == Code.DEADLINE_EXCEEDED || isOutage) {
      Throwable cause = isOutage ? failure : failure.getCause();
      String late =
          "the cache was not loaded and watched within "
              + DurationText.of(calls.settings().timeout());
      return calls.timedOut("cache", WriteOutcome.NOT_APPLIED, contents.explain(late), cause);
    }
    return known instanceof WatchEndedException
        ? known
        : EtcdException.of(code, WriteOutcome.NOT_APPLIED, "cache", known.reason(), known);
  }

  /**
   * Returns whether this cache uses the same connection as {@code others}, and the namespace {@code
   * names}.
   */
  public boolean belongsTo(Calls others, Namespace names) {
    return calls.history().equals(others.history())
        && namespace.addPrefix(range).equals(names.addPrefix(range));
  }

  /**
   * Returns the current snapshot. The result is empty if the cache is not loaded, is closed or has
   * ended, or if etcd's store has been replaced since the snapshot was loaded.
   */
  public Optional<CacheSnapshot> currentSnapshot() {
    return Optional.ofNullable(waiters.current());
  }

  /** Returns the status; empty if the cache was closed or has ended. */
  Optional<CacheStatus> status() {
    TreeSnapshot held = contents.latest();
    CacheState state = state();
    if (state == CacheState.ENDED || state == CacheState.CLOSED) {
      return Optional.empty();
    }
    KeyRange keys = namespace.addPrefix(range);
    return Optional.of(
        held == null
            ? new CacheStatus(
                keys, isLoading() ? state : CacheState.RELOADING, Revision.NONE, 0, 0, staleness())
            : new CacheStatus(
                keys, state, held.revision(), held.keys().size(), held.bytes(), staleness()));
  }

  @Override
  public KeyRange range() {
    return range;
  }

  @Override
  public CacheSnapshot snapshot() {
    if (contents.mayBeDamaged()) {
      String detail =
          "the contents may be damaged, because etcd has raised the CORRUPT alarm. The cache can be"
              + " read again as soon as it has reloaded them from intact members";
      throw EtcdException.of(
          Code.CORRUPT,
          WriteOutcome.NOT_APPLIED,
          "cache",
          Advice.addTo(detail, Code.CORRUPT),
          null);
    }
    CacheSnapshot now = contents.latest();
    if (now == null) {
      throw reason();
    }
    return now;
  }

  /**
   * Returns the exception that explains why the cache cannot be read. Each call creates a new
   * exception, so that each caller gets its own stack trace.
   */
  private EtcdException reason() {
    CacheEnd reason = end;
    if (reason != null) {
      return CacheEndedException.of(reason, options);
    }
    if (contents.isTerminated()) {
      return EtcdException.of(
          Code.CLOSED,
          WriteOutcome.NOT_APPLIED,
          "cache",
          "the cache has been closed; open a new cache",
          null);
    }
    EtcdException last = lastFailure().orElse(null);
    String detail =
        calls.withReason(
            "the cache is not loaded yet (to wait for it, call awaitRevision(Revision.NONE))",
            last);
    return EtcdException.of(Code.UNAVAILABLE, WriteOutcome.NOT_APPLIED, "cache", detail, last);
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return snapshot().get(key);
  }

  @Override
  public Revision revision() {
    return snapshot().revision();
  }

  @Override
  public CacheSnapshot awaitRevision(Revision revision) {
    var reached = waiters.whenAtLeast(revision, Runnable::run);
    contents.helpUntil(reached, calls.settings().timeout());
    return Blocking.await(reached);
  }

  @Override
  public CompletableFuture<CacheSnapshot> whenAtLeast(Revision revision) {
    return waiters.whenAtLeast(revision, calls.executor());
  }

  @Override
  public CacheSubscription onChange(CacheListener listener) {
    Objects.requireNonNull(listener, "listener");
    CacheNotifier notifier = contents.listen(listener, calls.executor());
    if (notifier == null) {
      throw reason();
    }
    return notifier;
  }

  @Override
  public CacheState state() {
    return end == null ? state(watch.state(), isLoading()) : CacheState.ENDED;
  }

  private boolean isLoading() {
    return options.keepsTrying() && !watch.wasCreated();
  }

  private CacheState state(WatchState ofWatch, boolean isLoading) {
    return switch (ofWatch) {
      case STARTING, RESYNCING ->
          isLoading
              ? CacheState.LOADING
              : isReloadTooSlow() ? CacheState.STALE : CacheState.RELOADING;
      case ACTIVE, BEHIND ->
          contents.mirrorOutdatedFor().isPresent() ? CacheState.STALE : CacheState.ACTIVE;
      case STALE -> CacheState.STALE;
      case DISCONNECTED -> isLoading ? CacheState.LOADING : CacheState.DISCONNECTED;
      case ENDED -> CacheState.ENDED;
      case CLOSED -> CacheState.CLOSED;
    };
  }

  /** Returns whether compactions have repeatedly interrupted the current reload. */
  private boolean isReloadTooSlow() {
    return lastFailure().filter(failure -> failure.code() == Code.COMPACTED).isPresent();
  }

  @Override
  public Duration staleness() {
    Duration ofWatch = watch.staleness();
    return contents.mirrorOutdatedFor().filter(age -> age.compareTo(ofWatch) > 0).orElse(ofWatch);
  }

  @Override
  public Subscription onStateChange(Consumer<CacheState> listener) {
    Objects.requireNonNull(listener, "listener");
    AtomicReference<CacheState> last = new AtomicReference<>(state());
    Consumer<WatchState> report =
        ofWatch -> {
          // A cache that ends closes its watch, so a closed watch can also mean ENDED.
          CacheState next =
              ofWatch == WatchState.CLOSED && end != null
                  ? CacheState.ENDED
                  : state(ofWatch, last.get() == CacheState.LOADING);
          if (last.getAndSet(next) != next) {
            listener.accept(next);
          }
        };
    Executor serial = new SerialExecutor(calls.executor(), "the listener for the state of a watch");
    Subscription ofContents = stateRechecks.add(now -> report.accept(now.state()), serial);
    Subscription ofWatch = watch.onStateChange(report, serial);
    return new NamedSubscription(
        "state changes",
        () -> {
          ofContents.close();
          ofWatch.close();
        });
  }

  @Override
  public Optional<Duration> disconnectedFor() {
    return watch.disconnectedFor();
  }

  @Override
  public Optional<EtcdException> lastFailure() {
    return watch.loadFailure();
  }

  @Override
  public Optional<CacheEnd> end() {
    return Optional.ofNullable(end);
  }

  @Override
  public Optional<CacheEndedException> endException() {
    return end().map(reason -> CacheEndedException.of(reason, options));
  }

  @Override
  public void close() {
    watch.close();
    CacheRegistry.of(calls).remove(this);
    contents.close();
    waiters.end(this::reason);
  }

  @Override
  public String toString() {
    return "KeyCache[" + state() + ", " + contents.latest() + "]";
  }

  /**
   * Applies the watch's pages and events to the contents. The watch delivers the next batch only
   * after this listener has returned.
   */
  private final class ContentsListener implements RevisionListener {
    private SortedMap<Bytes, KeyValue> loaded = new TreeMap<>(); // pages of the current load
    private int alarmCount; // of the CORRUPT alarms before the current load
    private long bytes; // total size of the keys and values in loaded

    @Override
    public void onBatch(WatchBatch batch) {
      boolean wasOutdated = contents.mirrorOutdatedFor().isPresent();
      WatchEvent first = batch.events().get(0);
      if (first instanceof WatchEvent.Resynced page) {
        load(page);
      } else if (first instanceof WatchEvent.Change) {
        contents.apply(batch.events());
        TreeSnapshot now = contents.latest();
        if (now != null) {
          requireWithinLimits(now.keys().size(), now.bytes());
        }
      } else {
        contents.advance(first.revision());
      }
      waiters.wake();
      if (contents.mirrorOutdatedFor().isPresent() != wasOutdated || isReloadTooSlow()) {
        stateRechecks.publish(watch);
      }
    }

    private void load(WatchEvent.Resynced page) {
      if (page.isFirst()) {
        loaded = new TreeMap<>();
        bytes = 0;
        if (page.isRestored()) {
          contents.markOutdated();
        }
        // Other pages may have been read before the latest alarm, and waited in the watch's buffer.
        if (page.isRestored() || contents.latest() == null) {
          alarmCount = watch.alarmCountAtResync();
        }
      }
      for (KeyValue kv : page.kvs()) {
        KeyValue known = contents.known(kv);
        loaded.put(known.key(), known);
        bytes += RangeReader.size(kv);
      }
      if (requireWithinLimits(loaded.size() + page.remaining(), bytes) && page.isLast()) {
        contents.load(
            new TreeSnapshot(TreePMap.fromSortedMap(loaded), bytes, page.revision()), alarmCount);
        waiters.loaded();
        loaded = new TreeMap<>();
      }
    }

    private boolean requireWithinLimits(long keys, long size) {
      boolean isWithin = keys <= options.maxKeys() && size <= options.maxBytes();
      if (!isWithin) {
        end(new CacheEnd.Exceeded(keys, size));
      }
      return isWithin;
    }

    @Override
    public boolean keepsTrying() {
      return options.keepsTrying();
    }

    @Override
    public void onFailure(EtcdException failure) {
      // Transient failures are not logged here, because the connection logs outages itself.
      if (!failure.code().isTransient() && failure.code() != Code.CLOSED) {
        log.warn(
            "the cache of %s cannot read or watch its range, and keeps trying: %s"
                .formatted(namespace.addPrefix(range), failure.getMessage()),
            failure.code() == Code.CANCELLED ? failure.getCause() : null); // interceptor's error
      }
      contents.failed(failure);
    }

    @Override
    public void onError(Throwable thrown) {
      watch.restart();
    }

    @Override
    public void onEnd(WatchEnd reason) {
      if (reason instanceof WatchEnd.ConnectionClosed) {
        end(new CacheEnd.ConnectionClosed());
      } else {
        end(
            new CacheEnd.Refused(
                reason instanceof WatchEnd.Refused refused
                    ? refused.failure()
                    : WatchEndedException.of(reason)));
      }
    }

    private void end(CacheEnd reason) {
      end = reason;
      watch.close();
      CacheRegistry.of(calls).remove(WatchedKeyCache.this);
      // Warn only if the application has received the cache. Otherwise, the call that opens the
      // cache reports the reason as an exception.
      var unused =
          contents
              .end(reason)
              .thenAcceptBoth(handedOut, (isHandled, none) -> reportEnd(reason, isHandled));
      waiters.end(WatchedKeyCache.this::reason);
    }

    private void reportEnd(CacheEnd reason, boolean isHandled) {
      if (isHandled || reason instanceof CacheEnd.ConnectionClosed) {
        return;
      }
      CacheEndedException ended = CacheEndedException.of(reason, options);
      String advice =
          reason instanceof CacheEnd.Exceeded
              ? "" // the reason already includes advice
              : "; to retry automatically, open the cache with keepTrying()";
      String warning =
          "the cache of %s has ended, and can no longer be read: %s%s"
              .formatted(namespace.addPrefix(range), ended.reason(), advice);
      calls.reportUnhandledEnd("cache", ended.code(), warning);
    }
  }
}
