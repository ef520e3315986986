package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.BackgroundCodec;
import dev.rondo.etcd.balancer.internal.runtime.LatestValue;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.DirectoryStatus.State;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheOptions;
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

/**
 * Implements {@link ServiceDirectory} with a single {@link KeyCache}, which keeps retrying while
 * etcd is unreachable or rejects its requests. The cache's changes go to a {@link ServiceIndex},
 * which publishes the result in {@link ServiceLists}.
 */
public final class CachedDirectory<T> implements ServiceDirectory<T> {
  private static final String OPERATION = "service directory";

  private final RegistryContext<T> context;
  private final KeyRange range;
  private final TaskLoop tasks;
  private final ServiceLists<T> lists;
  private final BackgroundCodec<T> codec;
  private final CompletableFuture<Void> loadedOrEnded = new CompletableFuture<>();
  private final LatestValue<DirectoryStatus> statuses = new LatestValue<>();
  private final AtomicReference<@Nullable EtcdException> end = new AtomicReference<>();

  private volatile @Nullable KeyCache cache; // written in the task loop; null until opened

  // Confined to the task loop.
  private final ServiceIndex<T> index;
  private boolean isIndexed;

  /** Creates a directory that does nothing until {@link #start}. */
  public CachedDirectory(RegistryContext<T> context, KeyRange range, Duration grace) {
    this.context = context;
    this.range = range;
    this.tasks = TaskLoop.onPool(context.scheduler());
    this.lists = new ServiceLists<>(tasks);
    this.codec =
        new BackgroundCodec<>(
            context.codec(), range, context.scheduler(), context.kv().settings().timeout());
    this.index = new ServiceIndex<>(context, codec, tasks, grace, lists);
  }

  /** Starts to load the directory. */
  public void start() {
    codec.onStuckChange(this::publishStatus);
    tasks.execute(this::publish);
    var unused =
        context
            .kv()
            .async()
            .with(context.settingsFor(tasks))
            .with(call -> call.unmergedWatches())
            .cache(range, CacheOptions::keepTrying)
            .whenComplete(
                (opened, thrown) ->
                    tasks.execute(thrown == null ? () -> follow(opened) : () -> endBy(thrown)));
  }

  private void follow(KeyCache opened) {
    cache = opened;
    if (end.get() != null) {
      opened.close();
      return;
    }
    try {
      opened.onStateChange(
          state -> {
            if (state != CacheState.ENDED) { // for ENDED, onEnd follows with the reason
              publish();
            }
          });
      opened.onChange(new IndexUpdater(opened));
      publish();
    } catch (EtcdException ended) {
      end(ended);
    }
  }

  private void endBy(Throwable thrown) {
    end(
        thrown instanceof EtcdException known
            ? known
            : EtcdException.of(
                Code.UNKNOWN, WriteOutcome.NOT_APPLIED, OPERATION, "unexpected failure", thrown));
  }

  private void publish() {
    KeyCache followed = cache;
    if (isIndexed && !lists.isLoaded() && followed != null && isInService(followed.state())) {
      lists.loaded();
      loadedOrEnded.complete(null);
    }
    publishStatus();
  }

  /**
   * Also runs outside the task loop, because a stuck codec blocks that loop. The repetition keeps
   * two racing threads from leaving an outdated status behind.
   */
  private void publishStatus() {
    DirectoryStatus published;
    do {
      published = status();
      statuses.set(published);
    } while (published.state() != status().state());
  }

  private static boolean isInService(CacheState state) {
    return state != CacheState.LOADING && state != CacheState.ENDED && state != CacheState.CLOSED;
  }

  private Optional<EtcdException> lastFailure() {
    return Optional.ofNullable(cache).flatMap(KeyCache::lastFailure);
  }

  @Override
  public DirectoryStatus status() {
    EtcdException reason = end.get();
    if (reason != null) {
      return new DirectoryStatus(State.ENDED, Optional.of(reason));
    }
    if (!lists.isLoaded()) {
      return new DirectoryStatus(State.LOADING, lastFailure());
    }
    KeyCache followed = cache;
    Optional<EtcdException> last = lastFailure();
    boolean isActive = last.isEmpty() && followed != null && followed.state() == CacheState.ACTIVE;
    return new DirectoryStatus(isActive && !codec.isStuck() ? State.ACTIVE : State.STALE, last);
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
      EtcdException last = lastFailure().orElse(null);
      String detail =
          "not loaded yet" + (last == null ? "; call awaitLoaded first" : ": " + last.reason());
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
  public Subscription onServicesChange(Consumer<List<String>> listener) {
    return end.get() != null ? () -> {} : lists.subscribeToNames(listener, context.kv().executor());
  }

  @Override
  public void awaitLoaded(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    Duration left = codec.helpUntil(loadedOrEnded, timeout);
    if (!lists.isLoaded()
        && !context.await(statuses, () -> status().state() != State.LOADING, left)) {
      String late = codec.explain("not loaded within " + DurationText.of(timeout));
      throw context.waitFailed(
          OPERATION, WriteOutcome.NOT_APPLIED, late, lastFailure(), RegistryContext.TIMEOUT_ADVICE);
    }
    checkReadable();
  }

  @Override
  public void close() {
    end(
        EtcdException.of(
            Code.CLOSED,
            WriteOutcome.NOT_APPLIED,
            OPERATION,
            "it was closed; open a new directory",
            null));
  }

  private void end(EtcdException reason) {
    if (end.compareAndSet(null, reason)) {
      loadedOrEnded.complete(null);
      tasks.execute(this::release);
    }
  }

  private void release() {
    Optional.ofNullable(cache).ifPresent(KeyCache::close);
    lists.close();
    publish();
  }

  @Override
  public String toString() {
    return "ServiceDirectory[" + status().state() + "]";
  }

  /**
   * Passes the cache's contents and changes to the index. Runs in the task loop, which is the
   * cache's executor.
   */
  private final class IndexUpdater implements CacheListener {
    private final KeyCache source;

    IndexUpdater(KeyCache source) {
      this.source = source;
    }

    @Override
    public void onStart(CacheSnapshot start) {
      index.load(start);
      isIndexed = true;
      publish();
    }

    @Override
    public void onFailure(EtcdException failure) {
      publish();
    }

    @Override
    public void onChange(CacheBatch batch) {
      index.apply(batch);
    }

    @Override
    public void onEnd(CacheEnd reason) {
      CacheListener.super.onEnd(reason); // makes the cache log a warning about its end
      source.endException().ifPresent(CachedDirectory.this::end);
    }
  }
}
