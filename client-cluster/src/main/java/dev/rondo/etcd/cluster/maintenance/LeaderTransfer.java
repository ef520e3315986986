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
 * Runs one call of {@link MaintenanceClient#moveLeader}. Only the leader accepts the request, so it
 * is retried at the client's endpoints until one of them leads to the leader. If that takes a
 * while, the request is also sent to the leader's advertised URL. Sending it twice does no harm,
 * because a leader that is asked to take over from itself does nothing.
 */
final class LeaderTransfer {
  private static final String OPERATION = Rpcs.Maintenance.MOVE_LEADER.operation();

  /** How long the client's own endpoints are tried first. */
  private static final Duration HEAD_START = Duration.ofMillis(100);

  private final Calls calls;
  private final MemberId target;
  private final SharedDeadline deadline;
  private final OperationFuture<Void> result;
  private volatile CompletableFuture<?> atLeader = CompletableFuture.completedFuture(null);
  private volatile @Nullable EtcdException failureAtLeader;

  LeaderTransfer(Calls calls, MemberId target) {
    this.calls = calls.background();
    this.target = target;
    this.deadline = new SharedDeadline(this.calls, OPERATION);
    this.result =
        new OperationFuture<>(
            OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
  }

  static CompletableFuture<Void> send(Calls calls, MemberId target) {
    return calls.call(
        Rpcs.Maintenance.MOVE_LEADER,
        MoveLeaderRequest.newBuilder().setTargetID(target.value()).build(),
        answer -> null);
  }

  CompletableFuture<Void> start() {
    CompletableFuture<Void> atEndpoints = result.step(send(calls, target));
    var unused =
        atEndpoints.whenComplete(
            (done, failure) -> {
              result.end(null, explained(failure));
              atLeader.cancel(false);
            });
    calls.scheduler().unlessDone(atEndpoints, HEAD_START.toNanos(), () -> tryLeader(atEndpoints));
    return result;
  }

  private void tryLeader(CompletableFuture<Void> atEndpoints) {
    CompletableFuture<Void> sent =
        Operations.thenCall(
            OPERATION, AsyncMaintenanceClient.status(deadline.calls()), this::sendUnlessConnected);
    atLeader = sent;
    var unused =
        sent.whenComplete(
            (done, failure) -> {
              if (failure == null || isRejection(failure)) {
                result.end(null, failure);
                atEndpoints.cancel(false);
              } else if (failure instanceof EtcdException known) {
                failureAtLeader = known;
              }
            });
    if (atEndpoints.isDone()) {
      sent.cancel(false);
    }
  }

  private CompletableFuture<Void> sendUnlessConnected(MemberStatus status) {
    MemberId leader = status.leader();
    if (leader.isNone()
        || calls.memberWithId(leader.value()).isPresent()
        || calls.route() == Calls.Route.PROXY) {
      return new CompletableFuture<>(); // leaves the result to the endpoints
    }
    return MemberCalls.call(deadline.calls(), leader, OPERATION, at -> send(at, target));
  }

  private static boolean isRejection(Throwable failure) {
    return failure instanceof EtcdException known && known.code() == Code.BAD_LEADER_TRANSFEREE;
  }

  /** Adds what has happened at the leader's URL to the answer that no endpoint is the leader. */
  private @Nullable Throwable explained(@Nullable Throwable failure) {
    if (!(failure instanceof EtcdException known) || known.code() != Code.NOT_LEADER) {
      return failure;
    }
    EtcdException atUrl = failureAtLeader;
    if (atUrl == null) {
      return known;
    }
    String detail = "no endpoint leads to the leader, and " + atUrl.reason();
    return EtcdException.of(known.code(), atUrl.outcome(), OPERATION, detail, known);
  }
}
