package dev.rondo.etcd.kv.write;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A lease to which some of a connection's slots are attached, so that etcd deletes them when the
 * client is gone. Thread-safe.
 *
 * <p>Unlike a {@code KeptLease}, this class does not track whether the lease is still alive. No
 * write depends on that, because only the slot itself can show whether it has been lost.
 */
final class SlotLease {
  /**
   * The lease's TTL, which limits how long slots remain after a crash. Nobody waits for slots to
   * expire, so a shorter TTL would gain nothing, and would lose slots during shorter outages.
   */
  static final Duration TTL = Duration.ofMinutes(1);

  private final long id;
  private final int epoch; // changes when etcd is restored from a backup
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
   * Grants the lease, unless it has been granted already. If another write's grant is in flight,
   * first waits for that grant, for up to half of this write's remaining time. The wait avoids a
   * duplicate grant, which etcd would log as a failure.
   *
   * <p>It is not an error if the lease already exists. If a copy of this process uses the same
   * lease, the marks in the slots reveal that.
   *
   * @param calls returns a {@link Calls} whose timeout is the write's remaining time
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
   * Revokes the lease if etcd has been restored from a backup since this object was created.
   * Revision numbers repeat after a restore. So a delayed duplicate of an older write could give a
   * lost slot exactly the mod revision that the slot's last write compares, and that write could
   * then still be applied.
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
