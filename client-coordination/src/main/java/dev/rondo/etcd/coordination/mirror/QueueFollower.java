package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.shared.CompletionExceptions;
import dev.rondo.etcd.coordination.shared.PendingWatches;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a queue once, and then applies the events of one watch to the result. Confined to the
 * client's task loop.
 */
final class QueueFollower implements WatchListener {
  /** Receives the results until the follower is stopped. */
  interface Owner {
    void onLoaded(MirroredKeys keys);

    /**
     * Called after each batch of events. A batch has only whole revisions, which matters because
     * one revision can delete both the holder's key and the next waiter's key.
     */
    void onChanged(MirroredKeys keys, List<Bytes> deleted);

    /** Called if the keys may be outdated, or etcd was unavailable. A new follower may succeed. */
    void onOutdated();

    /** Called if the queue cannot be mirrored. */
    void onFailure();
  }

  /** How often the follower checks that an oldest key that has not changed still exists. */
  private static final Duration VERIFICATION_INTERVAL = Duration.ofSeconds(5);

  /**
   * How soon the oldest key is checked after a later key has been deleted. That normally means that
   * a waiter has given up. But the later key may have been a holder's, if the watch has lost the
   * deletion of the oldest key.
   */
  private static final Duration DOUBT_DELAY = Duration.ofMillis(500);

  private final TaskLoop tasks;
  private final QueueSource source;
  private final KeyRange range;
  private final Owner owner;
  private @Nullable MirroredKeys keys; // null until the read has completed
  private @Nullable CompletableFuture<Watch> watch;
  private @Nullable Bytes doubted; // set while the timer below runs with DOUBT_DELAY
  private @Nullable Timer verification;
  private boolean isStopped;

  QueueFollower(TaskLoop tasks, QueueSource source, KeyRange range, Owner owner) {
    this.tasks = tasks;
    this.source = source;
    this.range = range;
    this.owner = owner;
  }

  void start() {
    if (!isStopped) {
      handleFailureOf(source.reader().get().thenAccept(this::loaded));
    }
  }

  Optional<MirroredKeys> keys() {
    return Optional.ofNullable(keys);
  }

  /** The watch resyncs only so that it may leave a faulty member after a compaction. */
  private void loaded(Contenders read) {
    if (isStopped) {
      return;
    }
    MirroredKeys known = new MirroredKeys(read, source.isContender());
    keys = known;
    verifyAfter(VERIFICATION_INTERVAL, known);
    watch =
        source
            .kv()
            .watch(
                range,
                options ->
                    options.startRevision(read.revision().next()).prevKv().resyncWhenCompacted(),
                this);
    handleFailureOf(watch);
    if (!isStopped) { // the watch may have failed at once
      owner.onLoaded(known);
    }
  }

  private void handleFailureOf(CompletableFuture<?> call) {
    var unused = call.whenComplete((result, thrown) -> callEnded(thrown));
  }

  private void callEnded(@Nullable Throwable thrown) {
    if (thrown == null || isStopped) {
      return;
    }
    if (CompletionExceptions.unwrapped(thrown) instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER) {
      owner.onOutdated();
    } else {
      owner.onFailure();
    }
  }

  @Override
  public void onBatch(WatchBatch batch) {
    MirroredKeys known = keys;
    if (isStopped || known == null) {
      return;
    }
    List<Bytes> deleted = new ArrayList<>();
    boolean isOutOfTurn = false;
    for (WatchEvent event : batch.events()) {
      if (!(event instanceof WatchEvent.Change change)) {
        owner.onOutdated(); // the watch has reconnected or resynced, perhaps after a restore
        return;
      }
      if (change instanceof WatchEvent.Delete) {
        deleted.add(change.key());
        isOutOfTurn |= !known.isOldest(change.key());
      }
      if (!known.apply(change)) {
        owner.onFailure();
        return;
      }
    }
    if (isOutOfTurn && (doubted == null || !known.isOldest(doubted))) {
      doubted = known.oldest().orElse(null);
      verifyAfter(DOUBT_DELAY, known);
    }
    owner.onChanged(known, deleted);
  }

  /** Replaces the scheduled verification. A key is verified only if it stays the oldest key. */
  private void verifyAfter(Duration delay, MirroredKeys known) {
    Optional<Bytes> oldest = known.oldest();
    Timer.stop(verification);
    verification =
        tasks.after(
            delay,
            () -> {
              doubted = null;
              verifyAfter(VERIFICATION_INTERVAL, known);
              oldest.filter(known::isOldest).ifPresent(key -> verify(known, key));
            });
  }

  /**
   * Checks that the oldest key still exists. If the watch had lost its deletion, all waiters would
   * wait forever.
   */
  private void verify(MirroredKeys known, Bytes oldest) {
    handleFailureOf(
        source
            .kv()
            .get(KeyRange.key(oldest), GetOptions::countOnly)
            .thenAccept(
                found -> {
                  if (!isStopped && found.count() == 0 && known.isOldest(oldest)) {
                    owner.onOutdated();
                  }
                }));
  }

  @Override
  public void onEnd(WatchEnd end) {
    if (!isStopped) {
      owner.onFailure();
    }
  }

  void stop() {
    isStopped = true;
    Timer.stop(verification);
    if (watch != null) {
      PendingWatches.close(watch);
    }
  }
}
