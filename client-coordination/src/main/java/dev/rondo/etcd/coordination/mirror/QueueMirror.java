package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of the queue of an exclusive lock, for a client that has many contenders in that
 * queue. One read and one watch keep the copy current. The contenders then need no watches of their
 * own, and the lock changes hands without a read.
 *
 * <p>Mutual exclusion does not rely on the watch being complete, because etcd and its proxy have
 * had bugs that lose events. The transaction that puts a contender's key also counts the keys ahead
 * of it, and the mirror grants the lock only if its own count was the same.
 *
 * <p>The mirror is only a shortcut. If anything unusual happens, it closes, and each {@link Waiter}
 * reads the queue itself. Confined to the client's task loop.
 */
public final class QueueMirror {
  /** With fewer contenders, opening the mirror would take more requests than it saves. */
  private static final int MIN_CONTENDERS = 4;

  /**
   * Limits the length of the queue to this many keys for each of the client's own contenders. Every
   * mirror gets an event for every change, so this also limits how many clients a release wakes up.
   */
  private static final int MAX_KEYS_PER_CONTENDER = 8;

  /** How long the mirror stays closed after a failure, because the cause may still be there. */
  private static final Duration REOPEN_DELAY = Duration.ofSeconds(10);

  private final Scheduler scheduler;
  private final KeyRange range;
  private final Runnable onUnused;
  private final Map<Bytes, Waiter> waiters = new LinkedHashMap<>();
  private int contenders; // includes contenders that do not wait on the mirror
  private @Nullable Follower follower; // null while the mirror is closed
  private long closedUntil;

  QueueMirror(Scheduler scheduler, KeyRange range, Runnable onUnused) {
    this.scheduler = scheduler;
    this.range = range;
    this.onUnused = onUnused;
    this.closedUntil = scheduler.nanoTime();
  }

  void enter() {
    contenders++;
  }

  /** Stops counting a contender, and closes the mirror after the last contender. */
  public void leave() {
    if (--contenders == 0) {
      close();
      onUnused.run();
    }
  }

  /** Opens the mirror if that is worthwhile, and returns whether it is open. */
  public boolean tryOpen(QueueSource source) {
    if (follower == null
        && contenders >= MIN_CONTENDERS
        && scheduler.nanoTime() - closedUntil >= 0) {
      replaceFollower(new Follower(source));
    }
    return follower != null;
  }

  private void replaceFollower(@Nullable Follower next) {
    Follower before = follower;
    follower = next; // first, because stopping fails the future of a watch that is being created
    if (before != null) {
      before.stop();
    }
    if (next != null) {
      next.start();
    }
  }

  /** Adds a waiter. One of its callbacks may run before this method returns. */
  public void add(Waiter waiter) {
    waiters.put(waiter.key(), waiter);
    if (follower == null) {
      close();
    } else {
      follower.check(List.of(waiter.key()));
    }
  }

  /** Removes the waiter with this key, if there is one, without running its callbacks. */
  public void remove(Bytes key) {
    waiters.remove(key);
  }

  /** Returns the key that the waiter with the key {@code own} is waiting for, if that is known. */
  public Optional<Bytes> holderAheadOf(Bytes own) {
    MirroredKeys keys = follower == null ? null : follower.keys;
    return keys == null || !waiters.containsKey(own) ? Optional.empty() : keys.oldest();
  }

  private void close() {
    if (follower != null) {
      replaceFollower(null);
      closedUntil = scheduler.nanoTime() + REOPEN_DELAY.toNanos();
    }
    List<Waiter> left = List.copyOf(waiters.values());
    waiters.clear();
    left.forEach(waiter -> waiter.onDoubt().run());
  }

  /** One read of the queue, and the watch that continues from there. */
  private final class Follower implements WatchListener {
    private final QueueSource source;
    private @Nullable MirroredKeys keys; // null until the read has completed
    private @Nullable CompletableFuture<Watch> watch;

    Follower(QueueSource source) {
      this.source = source;
    }

    void start() {
      List<Waiter> earlier = List.copyOf(waiters.values());
      var unused = source.reader().get().whenComplete((read, failure) -> loaded(read, earlier));
    }

    private boolean isCurrent() {
      return equals(follower);
    }

    /**
     * Handles the result of the read, which is null if the read has failed.
     *
     * @param earlier the waiters from before the read. Their keys must be in the result even if its
     *     revision is lower than theirs, which is the case after a restore from a backup
     */
    private void loaded(@Nullable Contenders read, List<Waiter> earlier) {
      if (read == null || isTooLong(read.keys().size())) {
        fail();
        return;
      }
      MirroredKeys known = new MirroredKeys(read, source.isContender());
      if (earlier.stream()
          .anyMatch(each -> waiters.containsKey(each.key()) && !known.confirms(each))) {
        fail();
      } else if (isCurrent()) {
        keys = known;
        watchFrom(read.revision().next());
        check(List.copyOf(waiters.keySet()));
      }
    }

    /** The watch resyncs only so that it may leave a faulty member after a compaction. */
    private void watchFrom(Revision start) {
      watch =
          source
              .kv()
              .watch(range, options -> options.startRevision(start).resyncWhenCompacted(), this);
      var unused =
          watch.exceptionally(
              failure -> {
                fail();
                return null;
              });
    }

    private boolean isTooLong(int length) {
      return length > MAX_KEYS_PER_CONTENDER * contenders;
    }

    @Override
    public void onBatch(WatchBatch batch) {
      MirroredKeys known = keys;
      if (!isCurrent() || known == null) {
        return;
      }
      List<Bytes> changed = new ArrayList<>();
      for (WatchEvent event : batch.events()) {
        if (!(event instanceof WatchEvent.Change change)) {
          // The watch has reconnected or resynced, so the store may have been restored.
          replaceFollower(new Follower(source));
          return;
        }
        if (!known.apply(change) || isTooLong(known.size())) {
          fail();
          return;
        }
        changed.add(change.key());
      }
      // Only now, because one revision can delete both the holder's key and the next waiter's key.
      check(changed);
    }

    @Override
    public void onEnd(WatchEnd end) {
      fail();
    }

    /** Verifies the waiters that have one of these keys, and lets the oldest key's waiter hold. */
    void check(List<Bytes> changed) {
      MirroredKeys known = keys;
      if (known == null) {
        return;
      }
      for (Bytes key : changed) {
        Waiter waiter = waiters.get(key);
        if (waiter != null && known.hasReached(waiter) && !known.confirms(waiter)) {
          fail();
          return;
        }
      }
      known.oldest().map(waiters::get).filter(known::confirms).ifPresent(this::grant);
    }

    private void grant(Waiter next) {
      waiters.remove(next.key());
      next.onTurn().run();
    }

    private void fail() {
      if (isCurrent()) {
        close();
      }
    }

    void stop() {
      if (watch != null && !watch.cancel(true)) {
        var unused = watch.thenAccept(Watch::close);
      }
    }
  }
}
