package dev.rondo.etcd.integration;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Waits for the next renewal of a lease, so that a test need not outlast a short one. */
public final class Renewals {
  private Renewals() {}

  /** Waits until etcd has confirmed a renewal to the client. */
  public static void awaitConfirmed(KeptLease lease) {
    awaitRise(() -> lease.status().remaining());
  }

  /** Waits until etcd reports more time than before. A new leader extends leases, too. */
  public static void awaitAtEtcd(LeaseClient leases, LeaseId id) {
    awaitRise(() -> leases.timeToLive(id).orElseThrow().remaining());
  }

  private static void awaitRise(Supplier<Duration> remaining) {
    var before = new AtomicReference<>(remaining.get());
    await("a renewal")
        .until(
            () -> {
              Duration now = remaining.get();
              return now.compareTo(before.getAndSet(now)) > 0;
            });
  }
}
