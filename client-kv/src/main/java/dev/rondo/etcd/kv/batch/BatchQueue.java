package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.balancer.internal.time.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the calls of one kind are sent. Not safe for use by many threads.
 *
 * <p>A call waits only while {@link #MAX_IN_FLIGHT} calls are in flight, behind which it would
 * queue at the server as well. It leaves with all that have gathered when fewer are left, or when
 * its batch is full. A request that takes longer than {@link #maxWait} holds back no calls, because
 * its member may be frozen or far away.
 */
final class BatchQueue {
  private static final int MAX_IN_FLIGHT = 2;
  private static final long MAX_WAIT = TimeUnit.MILLISECONDS.toNanos(10);

  /** Keeps the deadlines in one batch within 2% of the timeout from each other. */
  private static final int TIMEOUT_SHARE = 50;

  /** Calls that are to be sent together. Equal only to itself. */
  static final class Departure {
    final List<BatchedCall<?>> calls;
    private final long time;

    private Departure(List<BatchedCall<?>> calls, long time) {
      this.calls = calls;
      this.time = time;
    }
  }

  private final BatchKind kind;
  private final BatchLimits limits;
  private final long maxWait; // in nanoseconds, like all times here
  private final Deque<Departure> inFlight = new ArrayDeque<>(4); // those that hold calls back
  private int callsInFlight;
  private List<BatchedCall<?>> waiting = new ArrayList<>();
  private @Nullable BatchSpace space; // null while no call waits
  private long waitingSince;

  BatchQueue(BatchKind kind, BatchLimits limits) {
    this.kind = kind;
    this.limits = limits;
    this.maxWait = Math.min(MAX_WAIT, Timer.nanos(kind.timeout()) / TIMEOUT_SHARE);
  }

  /** Adds a call, and returns what must be sent now. */
  List<Departure> add(BatchedCall<?> call, long now) {
    Departure earlier = null;
    if (space != null && (now - waitingSince >= maxWait || !space.take(call.request()))) {
      earlier = depart(now);
    }
    waiting.add(call);
    if (!isHeldBack(now)) {
      return earlier == null ? List.of(depart(now)) : List.of(earlier, depart(now));
    }
    if (space == null) {
      space = new BatchSpace(limits, kind);
      space.take(call.request());
      waitingSince = now;
    }
    return earlier == null ? List.of() : List.of(earlier);
  }

  /** Notes that a request has ended, and returns what must be sent now. */
  List<Departure> ended(Departure request, long now) {
    if (inFlight.remove(request)) {
      callsInFlight -= request.calls.size();
    }
    return due(now);
  }

  /** Returns what must be sent now. */
  List<Departure> due(long now) {
    return waiting.isEmpty() || (isHeldBack(now) && nanosUntilDue(now) > 0)
        ? List.of()
        : List.of(depart(now));
  }

  private boolean isHeldBack(long now) {
    while (!inFlight.isEmpty() && now - inFlight.getFirst().time >= maxWait) {
      callsInFlight -= inFlight.removeFirst().calls.size();
    }
    return callsInFlight >= MAX_IN_FLIGHT;
  }

  private Departure depart(long now) {
    Departure request = new Departure(waiting, now);
    inFlight.add(request);
    callsInFlight += waiting.size();
    waiting = new ArrayList<>();
    space = null;
    return request;
  }

  boolean hasWaitingCalls() {
    return !waiting.isEmpty();
  }

  /** Returns when the waiting calls must be sent at the latest. */
  long nanosUntilDue(long now) {
    return waitingSince + maxWait - now;
  }

  boolean isIdle() {
    return waiting.isEmpty() && inFlight.isEmpty();
  }
}
