package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the calls of one {@link BatchKind} into batches, and decides when each batch is sent.
 * Not thread-safe.
 *
 * <p>A call waits only while at least {@link #MAX_IN_FLIGHT} calls are in flight, because it would
 * otherwise queue behind those calls at the server. All waiting calls are sent together when fewer
 * calls are in flight, when the batch is full, or after {@link #maxWait}. A request that has been
 * in flight for longer than {@code maxWait} no longer counts, because its member may be frozen or
 * far away. For the gets that are batched by default, {@link ResponseTimes} shortens {@code
 * maxWait}.
 */
final class BatchQueue {
  private static final int MAX_IN_FLIGHT = 2;
  private static final long MAX_WAIT = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * Limits the wait for a batch to 1/50 of the call timeout. The deadlines of the calls in one
   * batch then differ by at most 2% of the timeout.
   */
  private static final int TIMEOUT_SHARE = 50;

  /**
   * A group of calls that are sent together, with the time at which they left the queue. Compared
   * by identity.
   */
  static final class OutgoingBatch {
    final List<BatchedCall<?>> calls;
    private final long time;

    private OutgoingBatch(List<BatchedCall<?>> calls, long time) {
      this.calls = calls;
      this.time = time;
    }

    /**
     * Returns how many calls this request counts as. A single call stops counting as soon as it has
     * its result, or else the next call of the same caller could wait for it. A batch counts until
     * it has {@linkplain #ended ended}, so that the next calls of its callers stay together.
     */
    private int unansweredCalls() {
      return calls.size() == 1 && calls.get(0).hasSucceeded() ? 0 : calls.size();
    }
  }

  private final BatchKind kind;
  private final BatchLimits limits;
  private final ResponseTimes times;
  private final long waitLimit; // in nanoseconds, like all times here
  private final Deque<OutgoingBatch> inFlight = new ArrayDeque<>(4); // dropped after maxWait
  private List<BatchedCall<?>> waiting = new ArrayList<>();
  private @Nullable BatchCapacity space; // null while no call waits
  private long waitingSince;

  BatchQueue(BatchKind kind, BatchLimits limits, ResponseTimes times) {
    this.kind = kind;
    this.limits = limits;
    this.times = times;
    this.waitLimit = Math.min(MAX_WAIT, Timer.nanos(kind.timeout()) / TIMEOUT_SHARE);
  }

  private long maxWait() {
    return kind.waitsOnlyIfBusy() ? Math.min(waitLimit, times.worthwhileWait()) : waitLimit;
  }

  /** Adds a call, and returns the batches that must be sent now. */
  List<OutgoingBatch> add(BatchedCall<?> call, long now) {
    OutgoingBatch earlier = null;
    if (space != null && (now - waitingSince >= maxWait() || !space.take(call.request()))) {
      earlier = release(now);
    }
    waiting.add(call);
    if (!isHeldBack(now)) {
      return earlier == null ? List.of(release(now)) : List.of(earlier, release(now));
    }
    if (space == null) {
      space = new BatchCapacity(limits, kind);
      space.take(call.request());
      waitingSince = now;
    }
    return earlier == null ? List.of() : List.of(earlier);
  }

  /** Records that a request has completed, and returns the batch that must be sent now, if any. */
  List<OutgoingBatch> ended(OutgoingBatch request, long now) {
    inFlight.remove(request);
    return due(now);
  }

  /** Returns the batch that must be sent now, if any. */
  List<OutgoingBatch> due(long now) {
    return waiting.isEmpty() || (isHeldBack(now) && nanosUntilDue(now) > 0)
        ? List.of()
        : List.of(release(now));
  }

  private boolean isHeldBack(long now) {
    while (!inFlight.isEmpty() && now - inFlight.getFirst().time >= maxWait()) {
      inFlight.removeFirst();
    }
    int calls = 0;
    for (OutgoingBatch request : inFlight) {
      calls += request.unansweredCalls();
      if (calls >= MAX_IN_FLIGHT) {
        return true;
      }
    }
    return false;
  }

  private OutgoingBatch release(long now) {
    OutgoingBatch request = new OutgoingBatch(waiting, now);
    inFlight.add(request);
    waiting = new ArrayList<>();
    space = null;
    return request;
  }

  boolean hasWaitingCalls() {
    return !waiting.isEmpty();
  }

  /** Returns the time that is left until the waiting calls must be sent. */
  long nanosUntilDue(long now) {
    return waitingSince + maxWait() - now;
  }

  boolean isIdle() {
    return waiting.isEmpty() && inFlight.isEmpty();
  }
}
