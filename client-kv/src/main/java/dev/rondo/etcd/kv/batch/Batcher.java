package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.kv.batch.BatchQueue.OutgoingBatch;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The entry point for batching on one connection. It keeps a {@link BatchQueue} for each {@link
 * BatchKind} that is in use, and sends the batches that the queues release. Thread-safe.
 *
 * <p>This class needs no cleanup when the connection is closed. Calls wait only for requests in
 * flight, and closing the connection fails those requests.
 */
final class Batcher {
  /**
   * The most data that a get waits for on behalf of other callers, who may even have cancelled
   * their gets. It is twice the size that {@link BatchLimits} aims at.
   */
  private static final int MAX_RESPONSE_BYTES = 2 << 20;

  private static final Rpc<TxnRequest, TxnResponse> GETS =
      Rpcs.Kv.BATCHED_GETS.limitedTo(MAX_RESPONSE_BYTES);

  private final Scheduler scheduler;
  private final BatchLimits limits;
  private final ResponseTimes times;

  // guarded by this
  private final Map<BatchKind, BatchQueue> queues = new HashMap<>();
  private final Set<BatchKind> withTimer = new HashSet<>();

  private Batcher(Scheduler scheduler, BatchLimits limits) {
    this.scheduler = scheduler;
    this.limits = limits;
    this.times = new ResponseTimes(scheduler);
  }

  static Batcher of(Calls calls) {
    BatchLimits limits = BatchLimits.of(calls);
    return calls.shared(Batcher.class, () -> new Batcher(calls.scheduler(), limits));
  }

  /** Returns the response times of the gets that have the default setting for batching. */
  ResponseTimes times() {
    return times;
  }

  /** See {@link BatchLimits#areGetsSuspended}. */
  boolean areGetsSuspended() {
    return limits.areGetsSuspended();
  }

  /** Sends a call, now or with the next batch of its kind. */
  void add(BatchKind kind, BatchedCall<?> call) {
    update(kind, queue -> queue.add(call, scheduler.nanoTime()));
  }

  private void update(BatchKind kind, Function<BatchQueue, List<OutgoingBatch>> change) {
    List<OutgoingBatch> outgoing;
    synchronized (this) {
      BatchQueue queue =
          queues.computeIfAbsent(kind, absent -> new BatchQueue(kind, limits, times));
      outgoing = change.apply(queue);
      if (queue.isIdle()) {
        queues.remove(kind);
      } else if (queue.hasWaitingCalls() && withTimer.add(kind)) {
        scheduler.after(queue.nanosUntilDue(scheduler.nanoTime()), Runnable::run, () -> due(kind));
      }
    }
    for (OutgoingBatch each : outgoing) {
      send(kind, each);
    }
  }

  private void send(BatchKind kind, OutgoingBatch request) {
    Runnable onResponse = kind.waitsOnlyIfBusy() ? times.start(request.calls.size()) : () -> {};
    Runnable onEnd =
        () -> {
          if (request.calls.get(0).hasSucceeded()) {
            onResponse.run();
          }
          ended(kind, request);
        };
    new Batch(kind, limits, request.calls, GETS, onEnd).start();
  }

  /**
   * Called when a request has completed, to release the next batch. That work is queued behind the
   * callbacks of the completed calls, so that new calls from those callbacks can join the next
   * batch. Otherwise the first new call would be sent alone, and the callers would never end up in
   * one batch. If there is only a single caller, the thread switch is skipped.
   */
  private void ended(BatchKind kind, OutgoingBatch request) {
    Runnable next = () -> update(kind, queue -> queue.ended(request, scheduler.nanoTime()));
    if (request.calls.size() == 1 && !hasWaitingCalls(kind)) {
      next.run();
    } else {
      scheduler.callbacks().execute(next);
    }
  }

  private synchronized boolean hasWaitingCalls(BatchKind kind) {
    BatchQueue queue = queues.get(kind);
    return queue != null && queue.hasWaitingCalls();
  }

  private void due(BatchKind kind) {
    update(
        kind,
        queue -> {
          withTimer.remove(kind);
          return queue.due(scheduler.nanoTime());
        });
  }
}
