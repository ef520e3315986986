package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.ListenerCalls;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.recheck.ObservedElection;
import dev.rondo.etcd.coordination.recheck.ObservedElection.Head;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Implements {@link Election#observe}. Watches the election's keys, and calls the application's
 * listener whenever the leader or its value changes. It keeps only the candidates' keys, whereas a
 * cache would also load and keep all other keys under the name.
 */
final class LeaderObserver implements WatchListener {
  private final Consumer<Optional<KeyValue>> listener;
  private final Optional<KeyValue> firstLeader;
  private final Revision start;
  private volatile boolean isClosed;

  // Confined to the serial executor on which the watch calls this listener.
  private final ObservedElection election;
  private boolean isStarted;

  private LeaderObserver(
      ObservedElection election, Contenders first, Consumer<Optional<KeyValue>> listener) {
    this.election = election;
    this.firstLeader = election.load(first.keys());
    this.start = first.revision();
    this.listener = listener;
  }

  /** Blocks until the current leader is known, and starts to call {@code listener}. */
  static CacheSubscription start(
      Recipes recipes, QueueRole role, Consumer<Optional<KeyValue>> listener) {
    Contenders now = QueueReader.read(recipes, role, Integer.MAX_VALUE);
    var callbacks = new SerialExecutor(recipes.callbacks());
    var election =
        new ObservedElection(
            recipes.scheduler(),
            callbacks,
            recipes.backgroundWithLongTimeout(),
            new CandidateKeys(recipes, role));
    var observer = new LeaderObserver(election, now, listener);
    Watch watch =
        recipes
            .kvForWatches()
            .with(call -> call.executor(callbacks))
            .watch(
                role.keys(),
                options -> options.startRevision(now.revision().next()).resyncWhenCompacted(),
                observer);
    callbacks.execute(
        () -> {
          observer.reportFirst();
          election.check(watch);
        });
    return () -> {
      observer.isClosed = true;
      watch.close();
      election.stop();
    };
  }

  @Override
  public void onBatch(WatchBatch batch) {
    reportFirst();
    election.apply(batch, this::report);
  }

  private void reportFirst() {
    if (!isStarted) {
      isStarted = true;
      report(firstLeader, start);
    }
  }

  private void report(Optional<KeyValue> leader, Revision revision) {
    if (!isClosed) {
      ListenerCalls.runOrSkip("a change", revision, () -> listener.accept(leader));
    }
  }

  private record CandidateKeys(Recipes recipes, QueueRole role)
      implements ObservedElection.Candidates {
    @Override
    public boolean include(KeyValue key) {
      return role.isContender(key);
    }

    @Override
    public CompletableFuture<Head> readOldest() {
      return QueueReader.inBackground(recipes, role)
          .readAll(0)
          .thenApply(found -> new Head(found.keys().stream().findFirst(), found.revision()));
    }

    @Override
    public boolean areHardToFind() {
      return QueueReader.inBackground(recipes, role).isCrowded();
    }
  }
}
