package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Contenders for a lock, a leadership or two permits. No more hold than may, and only their guarded
 * writes count. Holders do not {@linkplain OverlapCheck overlap}. An attempt is refused only after
 * its wait, and never for an empty queue.
 */
public final class LockHolders implements SeededWorkload {
  public static final String NAME = "lock";
  public static final String KEYS = NAME + "/";
  private static final String GUARDED = DATA + "guarded";

  private interface Contention {
    CompletableFuture<? extends HeldLock> start(Duration timeout);
  }

  private record QueuedKey(KeyValue kv, long since) {}

  private record Holder(HeldLock lock, long since) {}

  private final RunContext run;
  private final int permits;
  private final OverlapCheck overlap;
  private final Map<Long, QueuedKey> keys = new HashMap<>(); // by token
  private final Set<Long> served = new HashSet<>(); // tokens
  private final List<Holder> holders = new ArrayList<>();
  private long lastTaken = -1; // the time of the last commit before which it was taken

  public LockHolders(RunContext run) {
    this.run = run;
    this.permits = run.loop.chance(0.3) ? 2 : 1;
    this.overlap = new OverlapCheck(run, permits);
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    if (isTaken(entry.revision() - 1)) {
      lastTaken = run.loop.now();
    }
    List<Epoch.KeyChange> inQueue =
        entry.changes().stream().filter(change -> change.key().startsWith(KEYS)).toList();
    List<KeyValue> joined = inQueue.stream().flatMap(change -> change.kv().stream()).toList();
    run.check(joined.size() <= 1, "contenders share a token: %s", entry);
    joined.forEach(kv -> keys.put(kv.createRevision().value(), new QueuedKey(kv, entry.time())));
    if (!joined.isEmpty() && run.loop.chance(0.05)) { // few of the other faults hit a waiter
      run.after(run.loop.millis(1, 500), () -> run.injector.delete(joined.get(0).key().utf8()));
    }
    if (!inQueue.isEmpty()) {
      List<Long> front =
          queue(run.history.current(), entry.revision()).stream().limit(permits).toList();
      run.after(handOver(), () -> front.forEach(this::checkServed));
    }
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().equals(GUARDED)) {
        long token = change.kv().orElseThrow().value(Codec.int64());
        List<Long> queue = queue(run.history.current(), entry.revision());
        // A restore brings back older keys, whose owners have released them.
        boolean holds =
            run.history.wasRestoredSince(queuedSince(token))
                ? queue.contains(token)
                : isAtFront(token, queue);
        run.check(holds, "token %s has written without the lock", token);
      }
    }
  }

  private Duration handOver() {
    return Collections.max(
            run.applications.stream().map(each -> each.progress.usualTime()).toList())
        .multipliedBy(2);
  }

  private boolean isTaken(long revision) {
    return run.history.current().range(KEYS, revision).size() >= permits;
  }

  private long queuedSince(long token) {
    QueuedKey key = keys.get(token);
    return key == null ? 0 : key.since();
  }

  /** Any application may own a key in the queue. */
  private boolean areAllCalmSince(long time) {
    return run.applications.stream()
        .allMatch(each -> !each.isClosed() && each.progress.isCalmSince(time));
  }

  private void checkServed(long token) {
    Epoch store = run.history.current();
    boolean waits = queue(store, store.revision()).contains(token) && !served.contains(token);
    run.check(
        !waits || !areAllCalmSince(queuedSince(token)),
        "token %s is at the front, and does not get the lock",
        token);
  }

  /** Returns the tokens of the contenders at a revision, the oldest first. */
  private static List<Long> queue(Epoch epoch, long revision) {
    return epoch.range(KEYS, revision).stream()
        .map(kv -> kv.createRevision().value())
        .sorted()
        .toList();
  }

  private boolean isAtFront(long token, List<Long> queue) {
    return queue.contains(token) && queue.indexOf(token) < permits;
  }

  @Override
  public void start(Application application) {
    CoordinationClient usual = application.etcd.coordination();
    CoordinationClient coordination =
        run.loop.chance(0.5) ? usual : usual.withTtl(Duration.ofSeconds(3));
    for (int actors = 1 + run.loop.random().nextInt(2); actors > 0; actors--) {
      if (run.loop.chance(0.35)) {
        application.repeat(next -> tryAcquire(application, coordination, next));
      } else {
        Contention lock = contention(coordination);
        application.repeat(next -> acquire(application, lock, next));
      }
    }
  }

  private Lock lock(CoordinationClient coordination) {
    return permits > 1 ? coordination.semaphore(NAME, permits) : coordination.lock(NAME);
  }

  private Contention contention(CoordinationClient coordination) {
    return permits > 1 || run.loop.chance(0.4)
        ? lock(coordination)::acquireAsync
        : timeout -> coordination.election(NAME).campaignAsync("me", timeout);
  }

  private void acquire(Application application, Contention lock, Runnable next) {
    Duration timeout = application.drawTimeout();
    application.call(
        "lock",
        timeout,
        () -> lock.start(timeout),
        ending -> {
          if (ending.isSuccess()) {
            hold(application, new Holder(ending.value(), ending.start()), next);
          } else {
            next.run();
          }
        });
  }

  private void tryAcquire(Application application, CoordinationClient coordination, Runnable next) {
    Duration timeout = application.drawTimeout();
    Duration wait = run.loop.chance(0.2) ? Duration.ZERO : run.loop.millis(1, 4_000);
    Lock lock = lock(coordination.with(call -> call.timeout(timeout)));
    application.call(
        "try lock for " + wait,
        wait.plus(timeout),
        () -> lock.tryAcquireAsync(wait),
        ending -> {
          application.checkCalm(ending, timeout);
          if (!ending.isSuccess()) {
            next.run();
          } else if (ending.value().isPresent()) {
            hold(application, new Holder(ending.value().get(), ending.start()), next);
          } else {
            checkRefusal(ending.start(), wait, timeout);
            next.run();
          }
        });
  }

  /** The response that refuses may be as old as a call can be when the wait is over. */
  private void checkRefusal(long start, Duration wait, Duration timeout) {
    run.reach("refused lock");
    long waitEnd = start + wait.toNanos();
    long earliest = Math.max(start, waitEnd - timeout.toNanos());
    run.check(run.loop.now() >= waitEnd, "refused before the wait of %s was over", wait);
    run.check(
        isTaken(run.history.current().revision())
            || lastTaken >= earliest
            || run.history.wasRestoredSince(start),
        "a free lock was refused");
  }

  private void hold(Application application, Holder holder, Runnable next) {
    holders.add(holder);
    served.add(holder.lock().token());
    checkAlone(holder);
    KeyValue key = Objects.requireNonNull(keys.get(holder.lock().token())).kv();
    overlap.start(application, holder.lock(), key, holder.since());
    application.process.after(
        // Some hold for longer than a session lasts without renewals.
        run.loop.chance(0.2) ? run.loop.millis(4_000, 8_000) : run.loop.millis(0.1, 2_000),
        () -> write(application, holder, () -> release(application, holder, next)));
  }

  private void checkAlone(Holder holder) {
    long token = holder.lock().token();
    boolean wasFirst =
        run.history.since(holder.since()).stream()
            .anyMatch(
                epoch ->
                    LongStream.rangeClosed(token, epoch.revision())
                        .anyMatch(revision -> isAtFront(token, queue(epoch, revision))));
    run.check(wasFirst, "token %s holds, but its key was never at the front", token);
    List<Long> holding =
        holders.stream()
            .filter(each -> !wasRobbed(each))
            .map(Holder::lock)
            .filter(HeldLock::isHeld)
            .map(HeldLock::token)
            .toList();
    run.check(holding.size() <= permits, "tokens %s hold at once", holding);
  }

  /** Returns whether a fault has taken the key of this holder away, which it notices only later. */
  private boolean wasRobbed(Holder holder) {
    QueuedKey key = keys.get(holder.lock().token());
    return run.history.wasRestoredSince(holder.since())
        || (key != null && run.faults.wasTaken(key.kv()));
  }

  private void write(Application application, Holder holder, Runnable next) {
    HeldLock held = holder.lock();
    if (isUnaware(held) && run.loop.chance(0.5)) {
      awaitLoss(application, holder, next);
    } else if (held.isHeld()) {
      application.call(
          "guarded put",
          null,
          () -> held.kv().async().put(GUARDED, Long.toString(held.token())),
          ending -> next.run());
    } else {
      run.reach("lost lock");
      next.run();
    }
  }

  private boolean isUnaware(HeldLock held) {
    Epoch store = run.history.current();
    return held.isHeld() && !queue(store, store.revision()).contains(held.token());
  }

  /** A holder that is never told keeps its application from becoming idle. */
  private void awaitLoss(Application application, Holder holder, Runnable next) {
    if (isUnaware(holder.lock())) {
      run.loop.note(
          application.process,
          "does not know yet that token",
          holder.lock().token(),
          "has lost its key");
      application.process.after(Duration.ofSeconds(1), () -> awaitLoss(application, holder, next));
    } else {
      next.run();
    }
  }

  private void release(Application application, Holder holder, Runnable next) {
    holders.remove(holder);
    overlap.stop(holder.lock());
    application.call("unlock", null, holder.lock()::closeAsync, ending -> next.run());
  }

  @Override
  public List<?> leftovers() {
    return run.history.current().range(KEYS);
  }
}
