package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.faults.TimedCall.TimedCallEnd;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Starts calls at a fixed rate, whether or not the earlier ones have ended. */
final class PacedCalls {
  private final List<FaultTarget> targets;
  private final CalledOperation operation;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final Queue<TimedCall> ended = new ConcurrentLinkedQueue<>();
  private int started; // used only by the timer

  private PacedCalls(List<FaultTarget> targets, CalledOperation operation) {
    this.targets = targets;
    this.operation = operation;
  }

  /** Starts the calls, in which the targets take turns. */
  static PacedCalls start(List<FaultTarget> targets, CalledOperation operation, Duration interval) {
    var calls = new PacedCalls(targets, operation);
    var unused =
        calls.timer.scheduleAtFixedRate(
            calls::startNext, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    return calls;
  }

  private void startNext() {
    int caller = started++ % targets.size();
    callers.execute(() -> ended.add(call(caller)));
  }

  private TimedCall call(int caller) {
    FaultTarget target = targets.get(caller);
    String key = "paced/" + caller;
    long start = System.nanoTime();
    try {
      long member = operation == CalledOperation.READ ? target.read(key) : target.write(key, "");
      return new TimedCall(
          operation, caller, start, System.nanoTime(), member, TimedCallEnd.SUCCEEDED);
    } catch (Exception e) {
      return new TimedCall(operation, caller, start, System.nanoTime(), 0, TimedCallEnd.FAILED);
    }
  }

  /** Waits for the calls in flight, and returns all calls. */
  List<TimedCall> stop() throws InterruptedException {
    for (ExecutorService executor : List.of(timer, callers)) {
      executor.shutdown();
      if (!executor.awaitTermination(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException("a call has outlasted its timeout");
      }
    }
    return List.copyOf(ended);
  }
}
