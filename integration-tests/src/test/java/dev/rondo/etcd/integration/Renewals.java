package dev.rondo.etcd.integration;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Waits for the next renewal of a lease, so that a test need not outlast a short one. */
public final class Renewals {
  private Renewals() {}

  /** Waits until etcd has confirmed a renewal to the client. */
  public static void awaitConfirmed(KeptLease lease) {
    var heard = new AtomicInteger();
    Subscription renewals = lease.onRenewal(grant -> heard.incrementAndGet());
    try (renewals) {
      await("a renewal after the latest one, which is told first").until(() -> heard.get() > 1);
    }
  }

  /** Waits until etcd reports more time than before. A new leader extends leases, too. */
  public static void awaitAtEtcd(LeaseClient leases, LeaseId id) {
    Supplier<Duration> remaining = () -> leases.timeToLive(id).orElseThrow().remaining();
    var before = new AtomicReference<>(remaining.get());
    await("a renewal")
        .until(
            () -> {
              Duration now = remaining.get();
              return now.compareTo(before.getAndSet(now)) > 0;
            });
  }
}
