package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that no two holders of a lock or leadership work at the same time without a loss notice.
 * Each holder starts a worker that never asks {@code isHeld()}: it works until its holder stops it,
 * or until {@code onLoss} is called.
 */
final class OverlapCheck {
  private record LockWorker(Application application, HeldLock lock, KeyValue key, long since) {
    @Override
    public String toString() {
      return "token " + lock.token() + " in " + application;
    }
  }

  private final RunContext run;
  private final int permits;
  private final List<LockWorker> working = new ArrayList<>();

  OverlapCheck(RunContext run, int permits) {
    this.run = run;
    this.permits = permits;
  }

  /**
   * Starts the worker of a new holder.
   *
   * @param since when the holder asked for the lock
   */
  void start(Application application, HeldLock lock, KeyValue key, long since) {
    working.add(new LockWorker(application, lock, key, since));
    lock.onLoss(
        () -> {
          run.loop.note(application, "is notified that it has lost token", lock.token());
          stop(lock);
        });
    List<LockWorker> unexcused = working.stream().filter(each -> !mayLearnLate(each)).toList();
    run.check(unexcused.size() <= permits, "%s work at once without a loss notice", unexcused);
  }

  void stop(HeldLock lock) {
    working.removeIf(worker -> worker.lock().equals(lock));
  }

  /** No client can notify a holder in time if a fault takes its key, or its process is paused. */
  private boolean mayLearnLate(LockWorker worker) {
    return run.faults.wasTaken(worker.key())
        || run.history.wasRestoredSince(worker.since())
        || run.faults
            .since(worker.since(), worker.application().process)
            .anyMatch(fault -> fault.effect() == FaultEffect.PAUSED);
  }

  /** Describes the workers whose lock is gone. Even a late notice has to arrive in the end. */
  List<String> unnotified() {
    return working.stream()
        .filter(worker -> !worker.lock().isHeld())
        .map(worker -> worker + " has had no loss notice")
        .toList();
  }
}
