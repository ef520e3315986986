package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.recheck.QueueRecheck;
import dev.rondo.etcd.coordination.shared.PendingWatches;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a queue once, and then applies the events of one watch to the result. Confined to the
 * client's task loop.
 *
 * <p>If the oldest key stays the same for a while, the watch may have lost an event, so the queue
 * has to be read again. A queue has only a few mirrors, so each reads as often as the first waiter
 * would.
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

    /** Called if the oldest key has not changed for a while. A new follower has to take over. */
    void onSilence();

    /** Called if the queue cannot be mirrored. */
    void onFailure();
  }

  private final QueueSource source;
  private final KeyRange range;
  private final Owner owner;
  private final QueueRecheck recheck;
  private @Nullable MirroredKeys keys; // null until the read has completed
  private @Nullable CompletableFuture<Watch> watch;
  private boolean isStopped;

  QueueFollower(TaskLoop tasks, QueueSource source, KeyRange range, Owner owner) {
    this.source = source;
    this.range = range;
    this.owner = owner;
    this.recheck = new QueueRecheck(tasks.scheduler(), tasks, owner::onSilence);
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
    recheck.start(QueueRecheck.FIRST);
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
    Optional<Bytes> oldest = known.oldest();
    for (WatchEvent event : batch.events()) {
      if (!(event instanceof WatchEvent.Change change)) {
        owner.onOutdated(); // the watch has reconnected or resynced, perhaps after a restore
        return;
      }
      if (change instanceof WatchEvent.Delete) {
        deleted.add(change.key());
      }
      if (!known.apply(change)) {
        owner.onFailure();
        return;
      }
    }
    if (!known.oldest().equals(oldest)) {
      recheck.start(QueueRecheck.FIRST);
    }
    owner.onChanged(known, deleted);
  }

  @Override
  public void onEnd(WatchEnd end) {
    if (!isStopped) {
      owner.onFailure();
    }
  }

  void stop() {
    isStopped = true;
    recheck.stop();
    if (watch != null) {
      PendingWatches.close(watch);
    }
  }
}
