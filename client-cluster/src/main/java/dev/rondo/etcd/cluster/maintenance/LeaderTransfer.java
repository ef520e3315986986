package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link MaintenanceClient#moveLeader}, and is the future for the result. Only the
 * leader accepts the request, so it is retried at the client's endpoints until one of them leads to
 * the leader. If that takes a while, the request is also sent to the leader's advertised URL.
 * Sending it twice does no harm, because a leader that is asked to take over from itself does
 * nothing.
 */
final class LeaderTransfer extends OperationFuture<Void> {
  private static final String OPERATION = Rpcs.Maintenance.MOVE_LEADER.operation();

  /** The delay before each check whether the client's endpoints lack the leader. */
  private static final Duration CHECK_DELAY = Duration.ofMillis(200);

  /** Limits the search for one leader, which may be down and have a successor by then. */
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);

  private final Calls calls;
  private final MemberId target;
  private final SharedDeadline deadline;
  private final CompletableFuture<Void> atEndpoints;
  private volatile CompletableFuture<?> atUrl = CompletableFuture.completedFuture(null);
  private volatile @Nullable EtcdException failureAtUrl;
  private volatile boolean wasSentToUrl;

  private LeaderTransfer(Calls calls, MemberId target) {
    super(OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    this.calls = calls.background();
    this.target = target;
    this.deadline = new SharedDeadline(this.calls, OPERATION);
    this.atEndpoints = send(this.calls, target);
  }

  static CompletableFuture<Void> start(Calls calls, MemberId target) {
    LeaderTransfer transfer = new LeaderTransfer(calls, target);
    var unused =
        transfer.step(transfer.atEndpoints).whenComplete((done, e) -> transfer.endpointsEnded(e));
    transfer.tryUrlLater();
    return transfer;
  }

  private static CompletableFuture<Void> send(Calls calls, MemberId target) {
    return calls.call(
        Rpcs.Maintenance.MOVE_LEADER,
        MoveLeaderRequest.newBuilder().setTargetID(target.value()).build(),
        answer -> null);
  }

  private void endpointsEnded(@Nullable Throwable failure) {
    atUrl.cancel(false); // first, so that nothing is sent after the outcome has been reported
    end(null, failure instanceof EtcdException known ? includingUrl(known) : failure);
  }

  private void tryUrlLater() {
    calls.scheduler().unlessDone(atEndpoints, CHECK_DELAY.toNanos(), this::tryUrl);
  }

  private void tryUrl() {
    CompletableFuture<Boolean> attempt =
        Operations.thenCall(
            OPERATION, AsyncMaintenanceClient.status(deadline.calls()), this::sendUnlessConnected);
    atUrl = attempt;
    if (atEndpoints.isDone()) {
      attempt.cancel(false);
    }
    var unused = attempt.whenComplete(this::urlEnded);
  }

  /** Returns whether the request was sent to the leader's URL, once it has succeeded there. */
  private CompletableFuture<Boolean> sendUnlessConnected(MemberStatus status) {
    MemberId leader = status.leader();
    if (leader.isNone() || calls.memberWithId(leader.value()).isPresent()) {
      return CompletableFuture.completedFuture(false);
    }
    return MemberCalls.run(
        calls.within(SEARCH_TIMEOUT),
        leader,
        OPERATION,
        at -> {
          wasSentToUrl = true;
          if (atEndpoints.isDone()) { // its failure may have been reported as NOT_APPLIED
            return CompletableFuture.completedFuture(false);
          }
          CompletableFuture<Void> sent = send(at.with(deadline.calls().settings()), target);
          return Operations.chain(
              OPERATION,
              sent,
              (done, failure) ->
                  failure == null
                      ? CompletableFuture.completedFuture(true)
                      : CompletableFuture.failedFuture(failure));
        });
  }

  private void urlEnded(@Nullable Boolean hasMoved, @Nullable Throwable failure) {
    EtcdException known = failure instanceof EtcdException e ? e : null;
    if (Boolean.TRUE.equals(hasMoved)
        || (known != null && known.code() == Code.BAD_LEADER_TRANSFEREE)) {
      end(null, known);
      atEndpoints.cancel(false);
      return;
    }
    if (known != null) {
      failureAtUrl = known;
    }
    tryUrlLater();
  }

  /** Adds what has happened at the leader's URL to a failure at the client's endpoints. */
  private EtcdException includingUrl(EtcdException failure) {
    EtcdException other = failureAtUrl;
    if (other == null && !wasSentToUrl) {
      return failure;
    }
    String detail =
        failure.reason()
            + (other == null
                ? ". The leader has not answered at its advertised URL"
                : ". No endpoint leads to the leader, and " + other.reason());
    WriteOutcome outcome = wasSentToUrl ? WriteOutcome.UNKNOWN : failure.outcome();
    return EtcdException.of(failure.code(), outcome, OPERATION, detail, failure);
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    return includingUrl(super.abandonment(code, detail, cause));
  }
}
