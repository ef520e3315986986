package dev.rondo.etcd.kv.write;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A lease with which some slots of a connection end. Safe for use by many threads.
 *
 * <p>It has none of the states of a kept lease, because no write depends on it: only a slot itself
 * says whether it is lost.
 */
final class SlotLease {
  /** Nobody waits for the expiry, so a shorter time would only lose slots in an outage. */
  static final Duration TTL = Duration.ofMinutes(1);

  private final long id;
  private final int epoch; // of the store for which it was made
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final CompletableFuture<Void> firstGrantEnded = new CompletableFuture<>();
  private volatile boolean isGranted;

  SlotLease(long id, int epoch) {
    this.id = id;
    this.epoch = epoch;
  }

  long id() {
    return id;
  }

  /**
   * Grants the lease unless that was done. etcd logs a second grant as a failure, so a write waits
   * for one in flight for up to half of its time. If a copy of this process has the same lease, the
   * marks in its slots show that.
   *
   * @param calls returns calls with the time that the write has left
   */
  CompletableFuture<?> grant(Supplier<Calls> calls) {
    Calls now = calls.get();
    if (isRequested.compareAndSet(false, true)) {
      return sendGrant(now).whenComplete((granted, failure) -> firstGrantEnded.complete(null));
    }
    CompletableFuture<Void> wait = firstGrantEnded.copy();
    now.scheduler()
        .unlessDone(wait, Timer.nanos(now.settings().timeout()) / 2, () -> wait.complete(null));
    return wait.thenCompose(ended -> sendGrant(calls.get()));
  }

  private CompletableFuture<Void> sendGrant(Calls calls) {
    if (isGranted) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Boolean> grant =
        calls.call(
            Rpcs.Lease.GRANT,
            LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL.toSeconds()).build(),
            answer -> true);
    return allowing(Code.LEASE_EXIST, grant).thenRun(() -> isGranted = true);
  }

  /** Renews the lease if it was granted, and runs {@code ifGone} if it no longer exists. */
  void renew(Calls calls, Runnable ifGone) {
    if (isGranted) {
      var rpc = Rpcs.Lease.KEEP_ALIVE.named("lease keep alive");
      var unused =
          calls
              .call(
                  rpc,
                  LeaseKeepAliveRequest.newBuilder().setID(id).build(),
                  answer -> answer.getTTL())
              .thenAccept(
                  ttl -> {
                    if (ttl <= 0) {
                      ifGone.run();
                    }
                  });
    }
  }

  /**
   * Revokes the lease if the store was replaced since. Revisions repeat then, so a late copy of an
   * older write could move a lost slot to the very revision that its last write compares.
   */
  CompletableFuture<?> revokeIfRestored(Calls calls) {
    if (calls.history().latest().epoch() == epoch) {
      return CompletableFuture.completedFuture(null);
    }
    return allowing(Code.LEASE_NOT_FOUND, revoke(calls));
  }

  private static CompletableFuture<Boolean> allowing(Code code, CompletableFuture<Boolean> call) {
    return call.exceptionallyCompose(
        failure -> hasCode(failure, code) ? CompletableFuture.completedFuture(true) : call);
  }

  /** Revokes the lease if it was granted. */
  CompletableFuture<Boolean> revoke(Calls calls) {
    return isGranted
        ? calls.call(
            Rpcs.Lease.REVOKE, LeaseRevokeRequest.newBuilder().setID(id).build(), answer -> true)
        : CompletableFuture.completedFuture(false);
  }
}
