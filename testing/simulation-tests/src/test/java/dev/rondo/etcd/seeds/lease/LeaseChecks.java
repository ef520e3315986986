package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;

/** Compares what a kept lease says about itself with what the leader knows. */
final class LeaseChecks {
  private LeaseChecks() {}

  /** Checks a lease that was requested at {@code since}, and has not been closed. */
  static void check(RunContext run, Application application, KeptLease lease, long since) {
    if (!lease.isAlive()) {
      run.check(
          application.isClosed() || !application.progress.isCalmSince(since),
          "lease %s is lost without a fault",
          lease.id());
      return;
    }
    checkExists(run, lease.id(), since);

    long countedFrom = run.loop.now() - lease.ttl().minus(lease.status().remaining()).toNanos();
    run.check(
        countedFrom <= run.cluster.consensus().lastRenewal(lease.id().value()).orElse(countedFrom),
        "lease %s would expire on the server before it does in the client",
        lease.id());
  }

  /** Checks a lease that was said to last until now. */
  static void checkExists(RunContext run, LeaseId id, long since) {
    run.check(
        run.cluster.consensus().hasLease(id.value())
            || run.history.wasRestoredSince(since)
            || run.faults.wasTaken(id),
        "lease %s is gone, but was said to be alive",
        id);
  }
}
