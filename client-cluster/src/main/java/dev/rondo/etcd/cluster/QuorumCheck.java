package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link ClusterClient#checkQuorum}. It sends a linearizable read, which etcd can
 * serve only with a quorum, and converts the response or error to a {@link QuorumStatus}.
 */
final class QuorumCheck {
  static final String OPERATION = "check quorum";

  private static final Rpc<RangeRequest, RangeResponse> READ = Rpcs.Kv.QUORUM_GET.named(OPERATION);

  private static final QuorumStatus CONFIRMED = new QuorumStatus(Optional.empty());

  private final Calls calls;
  private final OperationFuture<QuorumStatus> result;

  QuorumCheck(Calls calls) {
    this.calls = calls;
    this.result =
        new OperationFuture<>(
            OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), Runnable::run);
  }

  CompletableFuture<QuorumStatus> start() {
    CompletableFuture<?> read =
        result.step(calls.call(READ, Rpcs.Kv.EMPTY_READ, response -> response));
    var unused = read.whenComplete((response, failure) -> end(failure));
    return result;
  }

  private void end(@Nullable Throwable failure) {
    if (confirmsQuorum(failure)) {
      result.end(CONFIRMED, null);
    } else if (failure instanceof EtcdException known) {
      // The caller gets a normal result, but observers and metrics must see a failed call.
      calls.parent().end(known);
      result.end(new QuorumStatus(Optional.of(known)), null);
    } else {
      result.end(null, failure);
    }
  }

  /**
   * Returns whether the outcome of the read proves that the cluster has a quorum. A successful read
   * does, and so does etcd's "permission denied" error, because etcd checks the permission for a
   * read only after a quorum has confirmed the leader. A proxy may reject a request with the same
   * gRPC status code, so the error counts only if it has etcd's own text.
   */
  private static boolean confirmsQuorum(@Nullable Throwable failure) {
    return failure == null
        || (failure instanceof EtcdException refusal
            && refusal.code() == Code.PERMISSION_DENIED
            && refusal.reason().contains("etcdserver: permission denied"));
  }
}
