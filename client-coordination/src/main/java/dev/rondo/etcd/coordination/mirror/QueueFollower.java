package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.shared.FutureFailures;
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
import java.util.Objects;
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

  /** How long the oldest key may stay after a later key's deletion, before it is verified. */
  private static final Duration VERIFICATION_DELAY = Duration.ofMillis(500);

  private final TaskLoop tasks;
  private final QueueSource source;
  private final KeyRange range;
  private final Owner owner;
  private @Nullable MirroredKeys keys; // null until the read has completed
  private @Nullable CompletableFuture<Watch> watch;
  private @Nullable Bytes doubted; // the key that the timer below is going to verify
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
    watch =
        source
            .kv()
            .watch(
                range,
                options -> options.startRevision(read.revision().next()).resyncWhenCompacted(),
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
    if (FutureFailures.unwrapped(thrown) instanceof EtcdException known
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
    if (isOutOfTurn) {
      known.oldest().ifPresent(oldest -> verifyLater(known, oldest));
    }
    owner.onChanged(known, deleted);
  }

  private void verifyLater(MirroredKeys known, Bytes oldest) {
    if (!Objects.equals(oldest, doubted)) {
      Timer.stop(verification);
      doubted = oldest;
      verification = tasks.after(VERIFICATION_DELAY, () -> verifyOldest(known, oldest));
    }
  }

  /**
   * Checks that the oldest key still exists. A later key has been deleted first, which normally
   * means that a waiter has given up. But it may have been a holder, if the watch has lost the
   * deletion of the oldest key.
   */
  private void verifyOldest(MirroredKeys known, Bytes oldest) {
    doubted = null;
    if (!known.isOldest(oldest)) {
      return;
    }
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
