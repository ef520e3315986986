package dev.rondo.etcd.seeds;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Contenders for one lock. One holds it at a time, and only the holder's guarded writes count. */
final class LockHolders implements SeededWorkload {
  static final String NAME = "lock";
  static final String KEYS = NAME + "/";
  private static final String GUARDED = DATA + "guarded";

  private record Holder(HeldLock lock, long since) {}

  private final SeededRun run;
  private final List<Holder> holders = new ArrayList<>();

  LockHolders(SeededRun run) {
    this.run = run;
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().equals(GUARDED)) {
        long token = change.kv().orElseThrow().value(Codec.int64());
        Epoch store = run.history.current();
        // A restore brings back older keys, whose owners have released them.
        boolean holds =
            run.reached().contains("restore")
                ? store.range(KEYS).stream().anyMatch(kv -> kv.createRevision().value() == token)
                : token == oldest(store, entry.revision());
        run.check(holds, "token %s has written without the lock", token);
      }
    }
  }

  /** Returns the token of the key that holds the lock at a revision; 0 if there is none. */
  private static long oldest(Epoch epoch, long revision) {
    return epoch.range(KEYS, revision).stream()
        .mapToLong(kv -> kv.createRevision().value())
        .min()
        .orElse(0);
  }

  @Override
  public void start(Application application) {
    CoordinationClient coordination = application.etcd.coordination();
    Lock lock =
        (run.loop.chance(0.5) ? coordination : coordination.withTtl(Duration.ofSeconds(3)))
            .lock(NAME);
    for (int actors = 1 + run.loop.random().nextInt(2); actors > 0; actors--) {
      application.repeat(next -> acquire(application, lock, next));
    }
  }

  private void acquire(Application application, Lock lock, Runnable next) {
    Duration timeout = application.drawTimeout();
    application.call(
        "lock",
        timeout,
        () -> lock.acquireAsync(timeout),
        ending -> {
          if (ending.isSuccess()) {
            hold(application, new Holder(ending.value(), ending.start()), next);
          } else {
            next.run();
          }
        });
  }

  private void hold(Application application, Holder holder, Runnable next) {
    checkAlone(holder);
    holders.add(holder);
    application.process.after(
        run.loop.millis(0.1, 2_000),
        () -> write(application, holder, () -> release(application, holder, next)));
  }

  private void checkAlone(Holder holder) {
    long token = holder.lock().token();
    boolean wasFirst =
        run.history.since(holder.since()).stream()
            .anyMatch(
                epoch ->
                    LongStream.rangeClosed(token, epoch.revision())
                        .anyMatch(revision -> oldest(epoch, revision) == token));
    run.check(wasFirst, "token %s holds, but its key was never the oldest", token);
    for (Holder other : holders) {
      // A restore or a copy takes keys away, which their holders notice later.
      boolean mayBeRobbed =
          run.history.wasRestoredSince(Math.min(other.since(), holder.since()))
              || run.reached().contains("twin");
      run.check(
          mayBeRobbed || !other.lock().isHeld() || !holder.lock().isHeld(),
          "tokens %s and %s hold at once",
          other.lock().token(),
          token);
    }
  }

  private void write(Application application, Holder holder, Runnable next) {
    HeldLock held = holder.lock();
    if (held.isHeld()) {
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

  private void release(Application application, Holder holder, Runnable next) {
    holders.remove(holder);
    application.call("unlock", null, holder.lock()::closeAsync, ending -> next.run());
  }

  @Override
  public boolean hasLeftNothing() {
    return run.history.current().range(KEYS).isEmpty();
  }
}
