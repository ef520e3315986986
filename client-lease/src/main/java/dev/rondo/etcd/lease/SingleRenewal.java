package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Renews a lease once, and accepts "lease not found" only from a member that is in the current Raft
 * term.
 *
 * <p>A leader answers renewals without consulting a quorum. A leader that has been deposed, and
 * does not know it yet, therefore reports "not found" for leases that its successor has granted.
 * After such a response, this class looks up the current term, and retries if the response came
 * from an earlier term.
 */
final class SingleRenewal extends OperationFuture<LeaseKeepAliveResponse> {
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

  /**
   * Renews the lease. The future completes with etcd's response, or fails with {@link #notFound} if
   * the lease does not exist.
   */
  static CompletableFuture<LeaseKeepAliveResponse> send(Calls calls, long id) {
    var renewal = new SingleRenewal(calls, id);
    var unused = renewal.step(renewal.renew(calls)).whenComplete(renewal::finish);
    return renewal;
  }

  /** Returns the exception for a renewal whose response says that the lease does not exist. */
  static EtcdException notFound() {
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        OPERATION,
        "requested lease not found. The lease has expired or was revoked; grant a new one",
        null);
  }

  private void finish(@Nullable LeaseKeepAliveResponse response, @Nullable Throwable failure) {
    end(response, failure instanceof EtcdException last ? withEarlierOutcome(last) : failure);
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    return withEarlierOutcome(super.abandonment(code, detail, cause));
  }

  /**
   * Changes the outcome of a failure to unknown if an earlier call of this renewal may have been
   * applied. The last call cannot know that, because it tracks only its own attempts.
   */
  private EtcdException withEarlierOutcome(EtcdException last) {
    if (!mayHaveRenewed || last.outcome() == WriteOutcome.UNKNOWN) {
      return last;
    }
    return FailureCodes.withUnknownOutcome(last, OPERATION, "failed, but ");
  }

  private CompletableFuture<LeaseKeepAliveResponse> renew(Calls withinDeadline) {
    AtomicLong deniedInTerm = new AtomicLong(); // stays 0 if a proxy omits the Raft term
    CompletableFuture<LeaseKeepAliveResponse> renewal =
        withinDeadline.call(
            Rpcs.Lease.KEEP_ALIVE,
            request,
            response -> {
              if (response.getTTL() > 0) {
                return response;
              }
              deniedInTerm.set(response.getHeader().getRaftTerm());
              throw notFound(); // thrown inside the call, which knows if an attempt was lost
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

  /**
   * Looks up the current Raft term, and retries the renewal if "not found" came from an earlier
   * term. The lookup is a linearizable member list request, because unlike a key read it needs no
   * permissions.
   */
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

  /**
   * Returns whether the term lookup has failed permanently, in which case the client has to accept
   * the "not found" response.
   */
  private static boolean isRefusal(Throwable failure) {
    return failure instanceof EtcdException known
        && switch (known.code().category()) {
          case RETRY_LATER, CANCELLED -> false;
          default -> true;
        };
  }

  private CompletableFuture<LeaseKeepAliveResponse> renewLater() {
    OperationFuture<Void> backoffWait =
        new OperationFuture<>(
            OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
    calls.scheduler().afterOrAtClose(backoff.next(), () -> backoffWait.end(null, null));
    return Operations.chain(
        OPERATION,
        backoffWait,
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
