package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One check of the quorum, by a linearizable read.
 *
 * <p>The balancer needs a second or more to move a read away from an isolated member, which may be
 * all the time there is. So while the read is late, the check also sends it to each endpoint. These
 * extra reads can only confirm the quorum: a failure is always that of the first read.
 */
final class QuorumCheck {
  static final String OPERATION = "check quorum";

  private static final Rpc<RangeRequest, RangeResponse> READ = Rpcs.Kv.GET.named(OPERATION);

  private static final Duration LATE = Duration.ofMillis(250);
  private static final QuorumStatus CONFIRMED = new QuorumStatus(Optional.empty());

  private final Calls calls;
  private final Supplier<List<Endpoint>> endpoints;
  private final SharedDeadline deadline;
  private final OperationFuture<QuorumStatus> result;
  private final Map<Endpoint, Future<?>> extraReads =
      new LinkedHashMap<>(); // used by the timer only

  QuorumCheck(Calls calls, Supplier<List<Endpoint>> endpoints) {
    this.calls = calls;
    this.endpoints = endpoints;
    this.deadline = new SharedDeadline(calls);
    this.result =
        new OperationFuture<>(
            OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), Runnable::run);
  }

  CompletableFuture<QuorumStatus> start() {
    CompletableFuture<?> first = result.step(read(calls));
    Timer timer = calls.scheduler().every(LATE, Runnable::run, this::askEachEndpoint);
    var unusedEnd = first.whenComplete((response, failure) -> end(failure));
    var unusedStop =
        result.whenComplete(
            (status, failure) -> {
              timer.cancel();
              first.cancel(false);
            });
    return result;
  }

  private void askEachEndpoint() {
    for (Endpoint endpoint : endpoints.get()) {
      Future<?> earlier = extraReads.get(endpoint);
      if ((earlier == null || earlier.isDone()) && deadline.nanosLeft() > 0) {
        ask(endpoint);
      }
    }
  }

  private void ask(Endpoint endpoint) {
    Calls pinned;
    try {
      pinned = deadline.calls().at(endpoint);
    } catch (IllegalArgumentException removedMeanwhile) {
      return;
    }
    CompletableFuture<?> read = read(pinned);
    extraReads.put(endpoint, read);
    var unusedStop = result.whenComplete((status, failure) -> read.cancel(false));
    var unusedEnd =
        read.whenCompleteAsync(
            (response, failure) -> {
              if (confirmsQuorum(failure)) {
                result.end(CONFIRMED, null);
              }
            },
            calls.completion());
  }

  private static CompletableFuture<?> read(Calls calls) {
    return calls.call(READ, Rpcs.Kv.EMPTY_READ, response -> response);
  }

  private void end(@Nullable Throwable failure) {
    if (confirmsQuorum(failure)) {
      result.end(CONFIRMED, null);
    } else if (failure instanceof EtcdException known) {
      calls.parent().end(known); // a result for the caller, but a failure in metrics
      result.end(new QuorumStatus(Optional.of(known)), null);
    } else {
      result.end(null, failure);
    }
  }

  /**
   * etcd checks the permission for a read only after a quorum has confirmed the leader. A proxy may
   * refuse with the same code, so only etcd's own error counts.
   */
  private static boolean confirmsQuorum(@Nullable Throwable failure) {
    return failure == null
        || (failure instanceof EtcdException refusal
            && refusal.code() == Code.PERMISSION_DENIED
            && refusal.reason().contains("etcdserver: permission denied"));
  }
}
