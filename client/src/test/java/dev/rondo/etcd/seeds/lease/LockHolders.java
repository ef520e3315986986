package dev.rondo.etcd.seeds;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Contenders for a lock, a leadership or two permits. No more hold than may, and only their guarded
 * writes count. An attempt is refused only after its wait, and never for an empty queue.
 */
final class LockHolders implements SeededWorkload {
  static final String NAME = "lock";
  static final String KEYS = NAME + "/";
  private static final String GUARDED = DATA + "guarded";

  private static final Duration HAND_OVER = Duration.ofMillis(200);

  private interface Contention {
    CompletableFuture<? extends HeldLock> start(Duration timeout);
  }

  private record Holder(HeldLock lock, long since) {}

  private final SeededRun run;
  private final int permits;
  private final Lane checks;
  private final Set<Long> served = new HashSet<>(); // tokens
  private final List<Holder> holders = new ArrayList<>();
  private boolean isTaken; // whether there is a key for each permit
  private long lastTaken = -1; // the time of the last commit before which it was taken

  LockHolders(SeededRun run) {
    this.run = run;
    this.checks = new Lane(run.loop, "checks", () -> false);
    this.permits = run.loop.chance(0.3) ? 2 : 1;
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    if (isTaken) {
      lastTaken = run.loop.now();
    }
    isTaken = queue(run.history.current(), entry.revision()).size() >= permits;
    if (run.isCalm()
        && entry.changes().stream().anyMatch(change -> change.key().startsWith(KEYS))) {
      List<Long> front =
          queue(run.history.current(), entry.revision()).stream().limit(permits).toList();
      checks.after(HAND_OVER, () -> front.forEach(this::checkServed));
    }
    long contenders =
        entry.changes().stream()
            .filter(change -> change.key().startsWith(KEYS) && change.kv().isPresent())
            .count();
    run.check(contenders <= 1, "contenders share a token: %s", entry);
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().equals(GUARDED)) {
        long token = change.kv().orElseThrow().value(Codec.int64());
        List<Long> queue = queue(run.history.current(), entry.revision());
        // A restore brings back older keys, whose owners have released them.
        boolean holds =
            run.hasReachedAny("restore") ? queue.contains(token) : isAtFront(token, queue);
        run.check(holds, "token %s has written without the lock", token);
      }
    }
  }

  private void checkServed(long token) {
    Epoch store = run.history.current();
    boolean waits = queue(store, store.revision()).contains(token) && !served.contains(token);
    run.check(
        !waits || !run.isCalm(), "token %s is at the front, and does not get the lock", token);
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
        isTaken || lastTaken >= earliest || run.hasReachedAny("restore"),
        "a free lock was refused");
  }

  private void hold(Application application, Holder holder, Runnable next) {
    holders.add(holder);
    served.add(holder.lock().token());
    checkAlone(holder);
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
        holders.stream().map(Holder::lock).filter(HeldLock::isHeld).map(HeldLock::token).toList();
    // These take keys away, which their holders notice later.
    boolean mayBeRobbed = run.hasReachedAny("restore", "twin", "clean-up");
    run.check(mayBeRobbed || holding.size() <= permits, "tokens %s hold at once", holding);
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
    application.call("unlock", null, holder.lock()::closeAsync, ending -> next.run());
  }

  @Override
  public List<?> leftovers() {
    return run.history.current().range(KEYS);
  }
}
