package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.List;

/**
 * Leases with a key, which their holders release without revoking them. Each lasts for the time
 * that it was said to have left, and then expires while watches and caches look on.
 */
public final class ExpiringLeases implements SeededWorkload {
  private static final String KEYS = DATA + "expiring/";
  private static final Duration TTL = Duration.ofSeconds(2);

  private final RunContext run;

  public ExpiringLeases(RunContext run) {
    this.run = run;
    run.history.onCommit(
        entry -> {
          if (entry.changes().stream()
              .anyMatch(change -> change.key().startsWith(KEYS) && change.kv().isEmpty())) {
            run.reach("expired lease");
          }
        });
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> keep(application, next));
  }

  private void keep(Application application, Runnable next) {
    application.call(
        "keep a short lease",
        null,
        () -> application.etcd.leases().async().keep(TTL),
        kept -> {
          if (kept.isSuccess()) {
            attachKey(application, kept, next);
          } else {
            next.run();
          }
        });
  }

  private void attachKey(Application application, Ending<KeptLease> kept, Runnable next) {
    LeaseId id = kept.value().id();
    Duration timeout = application.drawTimeout();
    application.call(
        "put " + KEYS + id,
        timeout,
        () -> application.kv(timeout).put(KEYS + id, "here", put -> put.lease(id)),
        put ->
            application.process.after(
                run.loop.millis(100, 3_000),
                () -> {
                  release(kept.value(), kept.start());
                  next.run();
                }));
  }

  private void release(KeptLease lease, long since) {
    if (lease.isAlive()) {
      run.after(lease.status().remaining(), () -> LeaseChecks.checkExists(run, lease.id(), since));
    }
    lease.release();
  }

  @Override
  public List<?> leftovers() {
    return run.history.current().range(KEYS);
  }
}
