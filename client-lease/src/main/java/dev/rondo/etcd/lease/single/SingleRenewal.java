package dev.rondo.etcd.lease.single;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Renews a lease once, and believes that it does not exist only if a member of the current term
 * says so.
 *
 * <p>A leader answers renewals without asking a quorum. So one that was deposed, and does not know
 * it yet, denies the leases that its successor has granted.
 */
public final class SingleRenewal extends OperationFuture<LeaseKeepAliveResponse> {
  private static final String OPERATION = Rpcs.Lease.KEEP_ALIVE.operation();
  private static final Duration MAX_BACKOFF = Duration.ofMillis(250);

  private final Calls calls;
  private final LeaseKeepAliveRequest request;
  private final SharedDeadline deadline;
  private final Backoff backoff;
  private volatile boolean mayHaveRenewed;

  private SingleRenewal(Calls calls, long id) {
    super(OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), Runnable::run);
    this.calls = calls;
    this.request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    this.deadline = new SharedDeadline(calls, OPERATION);
    this.backoff = new Backoff(calls.scheduler(), MAX_BACKOFF);
  }

  /** Returns the confirmation, or fails with {@link #notFound} if the lease does not exist. */
  public static CompletableFuture<LeaseKeepAliveResponse> send(Calls calls, long id) {
    var renewal = new SingleRenewal(calls, id);
    var unused = renewal.step(renewal.renew(calls)).whenComplete(renewal::finish);
    return renewal;
  }

  /** Returns the failure of a renewal to which a server has answered that there is no lease. */
  public static EtcdException notFound() {
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        OPERATION,
        "requested lease not found",
        null);
  }

  private void finish(@Nullable LeaseKeepAliveResponse response, @Nullable Throwable failure) {
    end(response, failure instanceof EtcdException last ? withEarlierOutcome(last) : failure);
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    return withEarlierOutcome(super.abandonment(code, detail, cause));
  }

  /** The last call knows only its own attempts, but an earlier call may have lost one. */
  private EtcdException withEarlierOutcome(EtcdException last) {
    if (!mayHaveRenewed || last.outcome() == WriteOutcome.UNKNOWN) {
      return last;
    }
    return FailureCodes.withUnknownOutcome(last, OPERATION, "failed, but ");
  }

  private CompletableFuture<LeaseKeepAliveResponse> renew(Calls withinDeadline) {
    AtomicLong deniedInTerm = new AtomicLong(); // stays 0 behind proxies that name no term
    CompletableFuture<LeaseKeepAliveResponse> renewal =
        withinDeadline.call(
            Rpcs.Lease.KEEP_ALIVE,
            request,
            response -> {
              if (response.getTTL() > 0) {
                return response;
              }
              deniedInTerm.set(response.getHeader().getRaftTerm());
              throw notFound(); // inside the call, which knows whether an attempt was lost
            });
    return Operations.chain(
        OPERATION,
        renewal,
        (response, failure) -> {
          if (failure instanceof EtcdException known && known.outcome() == WriteOutcome.UNKNOWN) {
            mayHaveRenewed = true;
          }
          return deniedInTerm.get() > 0 ? checkTerm(renewal, deniedInTerm.get()) : renewal;
        });
  }

  /** Unlike a read of keys, the member list tells the term to a user without permissions. */
  private CompletableFuture<LeaseKeepAliveResponse> checkTerm(
      CompletableFuture<LeaseKeepAliveResponse> denied, long deniedInTerm) {
    CompletableFuture<Long> currentTerm =
        deadline
            .calls()
            .call(
                Rpcs.Cluster.LIST.named(OPERATION),
                Rpcs.Cluster.LINEARIZABLE_LIST_REQUEST,
                members -> members.getHeader().getRaftTerm());
    return Operations.chain(
        OPERATION,
        currentTerm,
        (term, failure) -> {
          if (failure != null && !isRefusal(failure)) {
            return CompletableFuture.failedFuture(failure);
          }
          return term != null && term > deniedInTerm ? renewLater() : denied;
        });
  }

  /** Returns whether this client will never learn the term, so that the denial has to do. */
  private static boolean isRefusal(Throwable failure) {
    return failure instanceof EtcdException known
        && switch (known.code().category()) {
          case RETRY_LATER, CANCELLED -> false;
          default -> true;
        };
  }

  private CompletableFuture<LeaseKeepAliveResponse> renewLater() {
    OperationFuture<Void> pause =
        new OperationFuture<>(
            OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
    calls.scheduler().afterOrAtClose(backoff.next(), () -> pause.end(null, null));
    return Operations.chain(
        OPERATION,
        pause,
        (none, failure) -> {
          if (deadline.nanosLeft() <= 0) {
            String detail =
                "no up-to-date member responded within "
                    + DurationText.of(calls.settings().callersTimeout())
                    + " (members in an outdated Raft term reported the lease as not found)";
            throw calls.timedOut(OPERATION, WriteOutcome.NOT_APPLIED, detail, null);
          }
          return renew(deadline.calls());
        });
  }
}
