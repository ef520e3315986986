package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Leases that each application keeps for the whole run. Their renewals arrive in the manual's time.
 */
public final class SteadyLeases implements SeededWorkload {
  private final RunContext run;
  private final List<KeptLease> open = new ArrayList<>();

  public SteadyLeases(RunContext run) {
    this.run = run;
  }

  @Override
  public void start(Application application) {
    Duration ttl = Duration.ofSeconds(run.loop.random().nextLong(2, 7));
    for (int i = 0; i < application.load.leases(); i++) {
      application.process.after(run.loop.millis(1, 100), () -> keep(application, ttl));
    }
  }

  private void keep(Application application, Duration ttl) {
    application.call(
        "keep a steady lease",
        null,
        () -> application.etcd.leases().async().keep(ttl),
        ending -> {
          if (ending.isSuccess()) {
            follow(application, ending.value(), ending.start());
          }
        });
  }

  private void follow(Application application, KeptLease lease, long since) {
    open.add(lease);
    AtomicLong renewedAt = new AtomicLong(run.loop.now());
    lease.onRenewal(renewal -> renewedAt.set(run.loop.now()));
    run.everyTick(
        () -> {
          LeaseChecks.check(run, application, lease, since);
          if (!application.isClosed() && lease.status().state() != LeaseState.LOST) {
            application.progress.checkRenewal(renewedAt.get(), lease.ttl());
          }
        });
  }

  @Override
  public void close() {
    open.forEach(KeptLease::close);
  }
}
