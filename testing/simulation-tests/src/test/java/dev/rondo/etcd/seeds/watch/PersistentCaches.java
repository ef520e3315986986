package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.kv.AsyncTypedKv;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.seeds.kv.TypedViews;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Typed caches that keep trying. One opens whatever the state of the cluster, and never ends. It
 * refuses reads until it is loaded, and from then on has contents that the store had.
 */
public final class PersistentCaches implements SeededWorkload {
  private static final String KEYS = DATA + "setting/";

  /** A cache, and the values that its listener has heard of. */
  private record ListenedCache(
      Application application, TypedCache<Long> cache, Map<String, Long> heard, long since) {}

  private final RunContext run;
  private final List<ListenedCache> open = new ArrayList<>();

  public PersistentCaches(RunContext run) {
    this.run = run;
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> open(application, next));
  }

  private void open(Application application, Runnable next) {
    Duration timeout = run.loop.millis(1_000, 3_000); // which many faults outlast
    AsyncTypedKv<Long> view = application.kv(timeout).typed(KEYS, Codec.int64());
    String key = "k" + run.loop.random().nextInt(3);
    application.call("put " + KEYS + key, timeout, () -> view.put(key, run.loop.now()), put -> {});
    application.call(
        "cache that keeps trying",
        timeout,
        () -> view.cache(CacheOptions::keepTrying),
        ending -> {
          if (ending.isSuccess() && !application.isClosed()) {
            var opened =
                new ListenedCache(application, ending.value(), new TreeMap<>(), ending.start());
            opened
                .cache()
                .onChange(
                    change ->
                        opened
                            .heard()
                            .compute(change.key(), (name, old) -> change.value().orElse(null)));
            open.add(opened);
            read(opened, next);
          } else {
            run.check(
                application.isClosed() || !(ending.failure() instanceof EtcdException),
                "a cache has not kept trying: %s",
                ending.failure());
            next.run();
          }
        });
  }

  private void read(ListenedCache read, Runnable next) {
    if (read.application().isClosed() || !run.isWorking()) {
      next.run();
    } else if (checkIfLoaded(read) && run.loop.chance(0.3)) {
      open.remove(read);
      read.cache().close();
      next.run();
    } else {
      read.application().process.after(run.loop.millis(50, 1_000), () -> read(read, next));
    }
  }

  /** Checks the contents, or the refusal to show them. Returns whether there are any. */
  private boolean checkIfLoaded(ListenedCache read) {
    KeyCache cache = read.cache().untyped();
    cache.lastFailure().ifPresent(failure -> run.reach("cache that tries again"));
    try {
      long revision = cache.revision().value();
      Map<String, Long> values = read.cache().values();
      boolean isTrue =
          run.history.since(read.since()).stream()
              .anyMatch(
                  epoch ->
                      revision <= epoch.revision()
                          && TypedViews.values(epoch, KEYS, revision).equals(values));
      run.check(isTrue, "a typed cache has what revision %s never had: %s", revision, values);
      return true;
    } catch (EtcdException e) {
      run.check(
          e.code() == Code.UNAVAILABLE && cache.state() == CacheState.LOADING,
          "%s cannot be read: %s",
          cache,
          e);
      return false;
    }
  }

  @Override
  public List<?> outdated() {
    Epoch store = run.history.current();
    Map<String, Long> stored = TypedViews.values(store, KEYS, store.revision());
    return open.stream()
        .filter(each -> !each.application().isClosed())
        .filter(
            each ->
                !checkIfLoaded(each)
                    || !stored.equals(each.cache().values())
                    || !stored.equals(each.heard()))
        .toList();
  }

  @Override
  public void close() {
    open.forEach(each -> each.cache().close());
  }
}
