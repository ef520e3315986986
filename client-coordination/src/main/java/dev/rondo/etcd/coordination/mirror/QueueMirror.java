package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of the queue of an exclusive lock, for a client that has many contenders in that
 * queue. A {@link QueueFollower} keeps the copy current. The contenders then need no watches of
 * their own, and never have to read the whole queue.
 *
 * <p>etcd and its proxy have had bugs that lose watch events, so mutual exclusion must not rely on
 * the watch alone. The transaction that puts a contender's key also counts the keys ahead of it.
 * The mirror gives the contender its turn only after it has seen the deletion of that many older
 * keys.
 *
 * <p>The mirror is only a shortcut. If the queue cannot be mirrored, the mirror closes, and each
 * {@link Waiter} reads the queue itself. Confined to the client's task loop.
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

  /**
   * How long a waiter whose turn has come waits for the response of a {@link Handover}, before it
   * reads its key itself.
   */
  private static final Duration HANDOVER_WAIT = Duration.ofMillis(20);

  private final TaskLoop tasks;
  private final Scheduler scheduler;
  private final KeyRange range;
  private final Runnable onUnused;
  private final Map<Bytes, Waiter> waiters = new LinkedHashMap<>();
  private final Set<Waiter> unconfirmed = new LinkedHashSet<>(); // their keys have not arrived yet
  private int contenders; // includes contenders that do not wait on the mirror
  private @Nullable QueueFollower follower; // null while the mirror is closed
  private @Nullable Waiter successor; // null unless a handover is in flight
  private @Nullable Timer handoverWait;
  private long closedUntil;

  QueueMirror(TaskLoop tasks, KeyRange range, Runnable onUnused) {
    this.tasks = tasks;
    this.scheduler = tasks.scheduler();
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
      follower = new QueueFollower(tasks, source, range, new Updates(source));
      follower.start();
    }
    return follower != null;
  }

  /** Adds a waiter. One of its callbacks may run before this method returns. */
  public void add(Waiter waiter) {
    if (follower == null) {
      waiter.onDoubt().run();
      return;
    }
    waiters.put(waiter.key(), waiter);
    unconfirmed.add(waiter);
    keys().ifPresent(this::serveWaiters);
  }

  /** Removes the waiter with this key, if there is one, without running its callbacks. */
  public void remove(Bytes key) {
    unconfirmed.remove(waiters.remove(key));
  }

  /** Returns the key that the waiter with the key {@code own} is waiting for, if that is known. */
  public Optional<Bytes> holderAheadOf(Bytes own) {
    return waiters.containsKey(own)
        ? keys().flatMap(MirroredKeys::oldest).filter(key -> !key.equals(own))
        : Optional.empty();
  }

  /** See {@link QueueMirrors#startHandover}. */
  Optional<Handover> startHandover(Bytes holder) {
    return keys()
        .flatMap(
            keys ->
                keys.successorOf(holder)
                    .map(waiters::get)
                    .filter(keys::confirms)
                    .map(next -> startHandover(keys, holder, next)));
  }

  private Handover startHandover(MirroredKeys keys, Bytes holder, Waiter next) {
    setSuccessor(next);
    Txn txn = Txn.of(Op.delete(holder), Op.get(next.key()));
    return new Handover(txn, result -> endHandover(keys, holder, next, result));
  }

  private void setSuccessor(@Nullable Waiter next) {
    successor = next;
    Timer.stop(handoverWait);
    handoverWait = null;
  }

  /**
   * Lets the next waiter hold the lock. That requires the holder's key to have existed until now,
   * because the mirror has counted that key among the keys ahead of the waiter.
   */
  private void endHandover(
      MirroredKeys keys, Bytes holder, Waiter next, @Nullable TxnResult result) {
    if (next.equals(successor)) {
      setSuccessor(null);
    }
    if (result == null || result.delete(0).deleted() == 0 || !waiters.containsKey(next.key())) {
      keys().ifPresent(this::serveWaiters);
    } else if (result.get(1).kvs().stream().anyMatch(next.identity()::matches)) {
      keys.released(holder, result.header().revision());
      remove(next.key());
      next.onHandover().run();
    } else {
      close();
    }
  }

  private void stopAwaitingHandover() {
    setSuccessor(null);
    keys().ifPresent(this::serveWaiters);
  }

  private Optional<MirroredKeys> keys() {
    return follower == null ? Optional.empty() : follower.keys();
  }

  /** Verifies the waiters whose keys should have arrived, and serves the oldest key's waiter. */
  private void serveWaiters(MirroredKeys keys) {
    List<Waiter> arrived = unconfirmed.stream().filter(keys::hasReached).toList();
    arrived.forEach(unconfirmed::remove);
    if (keys.size() > MAX_KEYS_PER_CONTENDER * contenders
        || !arrived.stream().allMatch(keys::confirms)) {
      close();
      return;
    }
    Waiter next = keys.oldest().map(waiters::get).filter(keys::confirms).orElse(null);
    if (next != null && !next.equals(successor)) {
      remove(next.key());
      next.onTurn().run();
    } else if (next != null && handoverWait == null) {
      handoverWait = tasks.after(HANDOVER_WAIT, this::stopAwaitingHandover);
    }
  }

  private void close() {
    if (follower != null) {
      follower.stop();
      follower = null;
      closedUntil = scheduler.nanoTime() + REOPEN_DELAY.toNanos();
    }
    List<Waiter> left = List.copyOf(waiters.values());
    waiters.clear();
    unconfirmed.clear();
    left.forEach(waiter -> waiter.onDoubt().run());
  }

  /** Handles the results of the followers, from the opening of the mirror until it closes. */
  private final class Updates implements QueueFollower.Owner {
    private final QueueSource source;
    private final Backoff backoff = new Backoff(scheduler);

    /**
     * The waiters from before the current read. Their keys must be in its result even if its
     * revision is lower than theirs, which is the case after a restore from a backup.
     */
    private List<Waiter> earlier = List.of();

    Updates(QueueSource source) {
      this.source = source;
    }

    @Override
    public void onLoaded(MirroredKeys keys) {
      boolean isAnyMissing =
          earlier.stream()
              .anyMatch(each -> waiters.containsKey(each.key()) && !keys.confirms(each));
      earlier = List.of();
      if (isAnyMissing) {
        close();
      } else {
        serveWaiters(keys);
      }
    }

    @Override
    public void onChanged(MirroredKeys keys, List<Bytes> deleted) {
      backoff.reset();
      if (deleted.stream().anyMatch(waiters::containsKey)) {
        close();
      } else {
        serveWaiters(keys);
      }
    }

    /** The waiters keep waiting, because their own reads would fail during an outage. */
    @Override
    public void onOutdated() {
      QueueFollower next = replaceFollower();
      scheduler.afterOrAtClose(backoff.next(), () -> tasks.execute(next::start));
    }

    @Override
    public void onSilence() {
      replaceFollower().start();
    }

    private QueueFollower replaceFollower() {
      Objects.requireNonNull(follower).stop();
      follower = new QueueFollower(tasks, source, range, this);
      earlier = List.copyOf(waiters.values());
      return follower;
    }

    @Override
    public void onFailure() {
      close();
    }
  }
}
