package dev.rondo.etcd.lease.single;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Renews a lease once, and believes that it does not exist only if a member of the current term
 * says so.
 *
 * <p>A leader answers renewals without asking a quorum. So one that was deposed, and does not know
 * it yet, denies the leases that its successor has granted.
 */
public final class SingleRenewal {
  private static final String OPERATION = Rpcs.Lease.KEEP_ALIVE.operation();

  /** Unlike a read of keys, this tells the term of the quorum to a user without permissions. */
  private static final MemberListRequest QUORUM_READ =
      MemberListRequest.newBuilder().setLinearizable(true).build();

  private final Calls calls;
  private final LeaseKeepAliveRequest request;
  private final SharedDeadline deadline;
  private final Backoff backoff;

  private SingleRenewal(Calls calls, long id) {
    this.calls = calls;
    this.request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    this.deadline = new SharedDeadline(calls);
    this.backoff =
        new Backoff(calls.scheduler(), Duration.ofMillis(25), Duration.ofMillis(250), 0.5);
  }

  /** Returns the response that counts. It has no time to live if the lease does not exist. */
  public static CompletableFuture<LeaseKeepAliveResponse> send(Calls calls, long id) {
    return new SingleRenewal(calls, id).renew(calls);
  }

  private CompletableFuture<LeaseKeepAliveResponse> renew(Calls withinDeadline) {
    return Operations.thenCall(
        OPERATION,
        withinDeadline.call(Rpcs.Lease.KEEP_ALIVE, request, response -> response),
        response -> mayBeOutdated(response) ? checkTerm(response) : completedFuture(response));
  }

  /** Without a term, as from some proxies, there is nothing to compare. */
  private static boolean mayBeOutdated(LeaseKeepAliveResponse response) {
    return response.getTTL() <= 0 && response.getHeader().getRaftTerm() > 0;
  }

  private CompletableFuture<LeaseKeepAliveResponse> checkTerm(LeaseKeepAliveResponse denial) {
    CompletableFuture<Long> currentTerm =
        deadline
            .calls()
            .call(
                Rpcs.Cluster.LIST.named(OPERATION),
                QUORUM_READ,
                members -> members.getHeader().getRaftTerm());
    return Operations.chain(
        OPERATION,
        currentTerm,
        (term, failure) -> {
          if (failure != null && !isRefusal(failure)) {
            return CompletableFuture.failedFuture(failure);
          }
          return term != null && term > denial.getHeader().getRaftTerm()
              ? renewLater()
              : completedFuture(denial);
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
                "only members of an earlier term responded within " + calls.settings().timeout();
            throw calls.timedOut(OPERATION, WriteOutcome.NOT_APPLIED, detail, null);
          }
          return renew(deadline.calls());
        });
  }
}
