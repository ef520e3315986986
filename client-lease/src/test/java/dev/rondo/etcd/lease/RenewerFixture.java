package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;

/**
 * A {@link LeaseRenewer} and a {@link FakeLeaseServer} on fake time. Records which leases were
 * revoked, and what their listeners received.
 */
final class RenewerFixture {
  static final LeaseId LEASE = LeaseId.of(7);
  static final LeaseId OTHER = LeaseId.of(8);
  static final Duration TTL = Duration.ofSeconds(12);

  /** The delay from the grant of a lease with {@link #TTL} to its first renewal, without jitter. */
  static final Duration DUE = Duration.ofMillis(3_600);

  static final Duration TICK = Duration.ofMillis(1);

  final FakeTime time = new FakeTime();
  final FakeLeaseServer server;
  final LeaseRenewer renewer;
  final List<LeaseId> revoked = new ArrayList<>();
  final List<Object> heard = new ArrayList<>();

  /** Creates a fixture whose delays have no random jitter. */
  RenewerFixture() {
    this(() -> 0);
  }

  RenewerFixture(DoubleSupplier random) {
    this.server = new FakeLeaseServer(time, random);
    this.renewer = new LeaseRenewer(server);
  }

  KeptLeaseHandle keep(LeaseId id) {
    return keep(id, TTL);
  }

  KeptLeaseHandle keep(LeaseId id, Duration ttl) {
    var lease =
        new KeptLeaseHandle(
            renewer, grant(id, ttl), time.nanoTime(), () -> revoke(id), server.executor());
    lease.onStateChange(status -> heard.add(status.state()));
    lease.onLoss(heard::add);
    lease.start();
    time.runDue();
    return lease;
  }

  static LeaseGrant grant(LeaseId id, Duration ttl) {
    return new LeaseGrant(new ResponseHeader(1, MemberId.of(1), Revision.of(1), 1), id, ttl);
  }

  CompletableFuture<Void> revoke(LeaseId id) {
    revoked.add(id);
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Runs the client's due tasks, and then the application callbacks that they have triggered. Does
   * not advance the time.
   */
  void run() {
    advance(Duration.ZERO);
  }

  void advance(Duration step) {
    time.advance(step);
    server.runUsers();
  }
}
