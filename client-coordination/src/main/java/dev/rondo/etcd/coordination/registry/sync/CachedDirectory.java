package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.DirectoryStatus.State;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory on one cache. If the cache cannot be opened, or etcd refuses it later, the directory
 * opens another.
 */
public final class CachedDirectory<T> implements ServiceDirectory<T> {
  private static final Logger log = LoggerFactory.getLogger(CachedDirectory.class);
  private static final String OPERATION = "service directory";

  private final RegistryContext<T> context;
  private final KeyRange range;
  private final TaskLoop tasks;
  private final ServiceLists<T> lists;
  private final LatestValue<DirectoryStatus> statuses = new LatestValue<>();
  private final AtomicReference<@Nullable EtcdException> end = new AtomicReference<>();

  // Written by tasks, read by all.
  private final LastFailure failure = new LastFailure(OPERATION, "read");
  private volatile @Nullable KeyCache followed; // whose contents the lists show

  // Used by tasks only.
  private final ServiceIndex<T> index;
  private final Backoff backoff;
  private @Nullable CompletableFuture<KeyCache> opened; // the last attempt

  /** Creates a directory that does nothing until {@link #start}. */
  public CachedDirectory(RegistryContext<T> context, KeyRange range, Duration grace) {
    this.context = context;
    this.range = range;
    this.tasks = TaskLoop.onPool(context.scheduler());
    this.lists = new ServiceLists<>(tasks);
    this.index = new ServiceIndex<>(context, tasks, grace, lists);
    this.backoff = context.newBackoff();
  }

  /** Starts to load the directory. */
  public void start() {
    tasks.execute(
        () -> {
          publish();
          open();
        });
  }

  private void open() {
    if (end.get() == null) {
      opened = context.kv().async().with(context.settingsFor(tasks)).cache(range);
      var unused =
          opened.whenComplete(
              (cache, thrown) ->
                  tasks.execute(thrown == null ? () -> follow(cache) : () -> failed(thrown)));
    }
  }

  private void follow(KeyCache cache) {
    try {
      cache.onStateChange(state -> publish());
      cache.onChange(new IndexUpdater(cache));
    } catch (EtcdException ended) {
      failed(ended);
    }
  }

  private void failed(Throwable thrown) {
    followed = null;
    if (end.get() != null) {
      return;
    }
    if (thrown instanceof CacheEndedException ended && ended.end() instanceof CacheEnd.Exceeded) {
      log.warn("a service directory has ended: {}", ended.getMessage());
      end(ended);
    } else if (thrown instanceof EtcdException known && known.code() == Code.CLOSED) {
      end(known);
    } else {
      failure.set(thrown);
      publish();
      context.scheduler().afterOrAtClose(backoff.next(), () -> tasks.execute(this::open));
    }
  }

  private void publish() {
    statuses.set(status());
  }

  @Override
  public DirectoryStatus status() {
    EtcdException reason = end.get();
    if (reason != null) {
      return new DirectoryStatus(State.ENDED, Optional.of(reason));
    }
    if (!lists.isLoaded()) {
      return new DirectoryStatus(State.LOADING, failure.get());
    }
    KeyCache cache = followed;
    Optional<EtcdException> last = failure.get();
    boolean isActive = last.isEmpty() && cache != null && cache.state() == CacheState.ACTIVE;
    return new DirectoryStatus(isActive ? State.ACTIVE : State.STALE, last);
  }

  @Override
  public Subscription onStatusChange(Consumer<DirectoryStatus> listener) {
    return statuses.subscribe(listener, context.kv().executor());
  }

  @Override
  public List<String> services() {
    checkReadable();
    return lists.services();
  }

  @Override
  public Map<String, T> instances(String service) {
    checkReadable();
    return lists.instances(service);
  }

  private void checkReadable() {
    EtcdException ended = end.get();
    if (ended != null) {
      throw EtcdException.of(
          ended.code(), WriteOutcome.NOT_APPLIED, OPERATION, ended.reason(), ended);
    }
    if (!lists.isLoaded()) {
      EtcdException last = failure.get().orElse(null);
      String detail =
          "not loaded yet" + (last == null ? "; see awaitLoaded" : ": " + last.reason());
      throw EtcdException.of(Code.UNAVAILABLE, WriteOutcome.NOT_APPLIED, OPERATION, detail, last);
    }
  }

  @Override
  public Subscription onChange(String service, Consumer<Map<String, T>> listener) {
    Objects.requireNonNull(service, "service");
    return end.get() != null
        ? () -> {}
        : lists.subscribe(service, listener, context.kv().executor());
  }

  @Override
  public void awaitLoaded(Duration timeout) {
    if (!lists.isLoaded()
        && !context.await(statuses, () -> status().state() != State.LOADING, timeout)) {
      throw context.waitFailed(
          OPERATION, WriteOutcome.NOT_APPLIED, "not loaded within " + timeout, failure.get());
    }
    checkReadable();
  }

  @Override
  public void close() {
    end(EtcdException.of(Code.CLOSED, WriteOutcome.NOT_APPLIED, OPERATION, "it was closed", null));
  }

  private void end(EtcdException reason) {
    if (end.compareAndSet(null, reason)) {
      tasks.execute(this::release);
    }
  }

  private void release() {
    followed = null;
    if (opened != null && !opened.cancel(true)) {
      var unused = opened.thenAccept(KeyCache::close);
    }
    lists.close();
    publish();
  }

  @Override
  public String toString() {
    return "ServiceDirectory[" + status().state() + "]";
  }

  /** Runs in the tasks, which are the executor of the cache. */
  private final class IndexUpdater implements CacheListener {
    private final KeyCache cache;

    IndexUpdater(KeyCache cache) {
      this.cache = cache;
    }

    @Override
    public void onStart(CacheSnapshot start) {
      index.load(start);
      failure.clear();
      backoff.reset();
      followed = cache;
      lists.loaded();
      publish();
    }

    @Override
    public void onChange(CacheBatch batch) {
      index.apply(batch);
    }

    @Override
    public void onEnd(CacheEnd reason) {
      try {
        cache.snapshot(); // throws the reason as an exception
      } catch (EtcdException ended) {
        failed(ended);
      }
    }
  }
}
