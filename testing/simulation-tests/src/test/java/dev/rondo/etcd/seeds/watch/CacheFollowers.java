package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Caches of all data. A snapshot is the store at its revision, and in the end at the last one. */
public final class CacheFollowers implements SeededWorkload {
  private record OpenCache(Application application, KeyCache cache, long since) {}

  private final RunContext run;
  private final List<OpenCache> open = new ArrayList<>();

  public CacheFollowers(RunContext run) {
    this.run = run;
    run.everyTick(() -> open.forEach(this::checkStaleness));
  }

  private void checkStaleness(OpenCache read) {
    if (!read.application().isClosed() && !run.history.wasRestoredSince(read.since())) {
      WatchedHistory.firstAfter(run, read.cache().revision().value())
          .ifPresent(
              missing ->
                  StalenessCheck.check(
                      run, read.application(), read.cache().staleness(), missing.time()));
    }
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> load(application, next));
  }

  private void load(Application application, Runnable next) {
    Duration timeout = application.drawTimeout();
    application.call(
        "cache",
        timeout,
        () -> application.kv(timeout).cache(KeyRange.prefix(DATA)),
        ending -> {
          if (ending.isSuccess()) {
            OpenCache loaded = new OpenCache(application, ending.value(), ending.start());
            open.add(loaded);
            loaded.cache().onChange(new Mirror(loaded));
            read(loaded, next);
          } else {
            next.run();
          }
        });
  }

  private void read(OpenCache read, Runnable next) {
    Application application = read.application();
    if (application.isClosed() || !run.isWorking()) {
      next.run();
    } else if (run.loop.chance(0.05)) {
      open.remove(read);
      read.cache().close();
      next.run();
    } else if (run.loop.chance(0.2)) {
      awaitLastRevision(read, next);
    } else {
      check(read, read.cache().snapshot());
      application.process.after(run.loop.millis(1, 1_000), () -> read(read, next));
    }
  }

  private void awaitLastRevision(OpenCache read, Runnable next) {
    Revision last = Revision.of(run.history.current().revision());
    read.application()
        .call(
            "cache at " + last,
            null,
            () -> read.cache().whenAtLeast(last),
            ending -> {
              if (ending.isSuccess()) {
                run.check(
                    ending.value().revision().compareTo(last) >= 0, "a cache is behind %s", last);
                check(read, ending.value());
              }
              read(read, next);
            });
  }

  /** Keeps a copy of a cache from what its listener is told. */
  private final class Mirror implements CacheListener {
    private final OpenCache source;
    private final Map<Bytes, KeyValue> copy = new TreeMap<>();

    Mirror(OpenCache source) {
      this.source = source;
    }

    @Override
    public void onStart(CacheSnapshot start) {
      copy.putAll(start.map());
    }

    @Override
    public void onChange(CacheBatch batch) {
      for (CacheChange change : batch.changes()) {
        Optional<KeyValue> before = Optional.ofNullable(copy.remove(change.key()));
        Optional<KeyValue> said =
            change instanceof CacheChange.Put put
                ? put.prevKv()
                : Optional.of(((CacheChange.Delete) change).prevKv());
        run.check(before.equals(said), "%s does not follow %s", change, before);
        if (change instanceof CacheChange.Put put) {
          copy.put(put.key(), put.kv());
        }
      }
      check(source, batch.revision().value(), List.copyOf(copy.values()));
    }

    @Override
    public void onError(Throwable thrown) {
      run.loop.fail(thrown);
    }
  }

  private void check(OpenCache read, CacheSnapshot snapshot) {
    check(read, snapshot.revision().value(), List.copyOf(snapshot.map().values()));
  }

  private void check(OpenCache read, long revision, List<KeyValue> contents) {
    boolean isTrue =
        run.history.since(read.since()).stream()
            .anyMatch(
                epoch ->
                    revision <= epoch.revision() && epoch.range(DATA, revision).equals(contents));
    run.check(
        isTrue,
        "a cache of %s has what revision %s never had: %s",
        read.application().process,
        revision,
        contents);
  }

  @Override
  public List<?> outdated() {
    List<KeyValue> stored = run.history.current().range(DATA);
    return open.stream()
        .filter(each -> !each.application().isClosed())
        .filter(each -> !stored.equals(List.copyOf(each.cache().snapshot().map().values())))
        .map(each -> "a cache of " + each.application().process + " at " + each.cache().revision())
        .toList();
  }

  @Override
  public void close() {
    open.forEach(each -> each.cache().close());
  }
}
