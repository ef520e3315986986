package dev.rondo.etcd.benchmarks.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs readers and writers until they are stopped. Each makes one call at a time, with a pause
 * after it. Each writer writes increasing numbers to its own key.
 */
final class FaultCallers {
  private final FaultTarget target;
  private final long startAt;
  private final long pauseNanos;
  private final boolean isSerializable;
  private final List<Caller> callers = new ArrayList<>();
  private final Set<Long> answering = ConcurrentHashMap.newKeySet();
  private final Map<TimedCall.CalledOperation, String> lastFailures = new ConcurrentHashMap<>();
  private volatile boolean isStopping;

  private FaultCallers(FaultTarget target, long startAt, long pauseMillis, boolean isSerializable) {
    this.startAt = startAt;
    this.target = target;
    this.isSerializable = isSerializable;
    this.pauseNanos = pauseMillis * 1_000_000;
  }

  /**
   * Starts the threads. Readers use the key {@code prefix + "/read"}, writers use {@code prefix}, a
   * slash and their number.
   *
   * @param startAt the {@link System#nanoTime} of the first calls
   */
  static FaultCallers start(
      FaultTarget target,
      String prefix,
      int readers,
      int writers,
      long startAt,
      long pauseMillis,
      boolean isSerializable) {
    FaultCallers faultCallers = new FaultCallers(target, startAt, pauseMillis, isSerializable);
    for (int i = 0; i < readers; i++) {
      faultCallers.begin(
          faultCallers.new Caller(TimedCall.CalledOperation.READ, i, prefix + "/read"));
    }
    for (int i = 0; i < writers; i++) {
      faultCallers.begin(
          faultCallers.new Caller(TimedCall.CalledOperation.WRITE, i, prefix + "/" + i));
    }
    return faultCallers;
  }

  private void begin(Caller caller) {
    callers.add(caller);
    caller.setDaemon(true);
    caller.start();
  }

  /** Returns the members that have responded since the last call of this method. */
  Set<Long> answering() {
    Set<Long> seen = Set.copyOf(answering);
    answering.removeAll(seen);
    return seen;
  }

  /** Returns the last failure of a read and the last failure of a write, in one line. */
  String lastFailures() {
    return lastFailures.isEmpty() ? "none failed" : lastFailures.toString();
  }

  /** Waits for the calls in flight, and returns all calls. */
  List<TimedCall> stop() throws InterruptedException {
    isStopping = true;
    List<TimedCall> all = new ArrayList<>();
    for (Caller caller : callers) {
      LockSupport.unpark(caller);
      caller.join();
      all.addAll(caller.timedCalls);
    }
    return all;
  }

  private final class Caller extends Thread {
    private final TimedCall.CalledOperation calledOperation;
    private final int number;
    private final String key;
    private final List<TimedCall> timedCalls =
        new ArrayList<>(); // written by its own thread, read after that has ended

    Caller(TimedCall.CalledOperation calledOperation, int number, String key) {
      super(calledOperation + "-" + number);
      this.calledOperation = calledOperation;
      this.number = number;
      this.key = key;
    }

    @Override
    public void run() {
      LockSupport.parkNanos(startAt - System.nanoTime());
      while (!isStopping) {
        timedCalls.add(next());
        LockSupport.parkNanos(pauseNanos);
      }
    }

    private TimedCall next() {
      long start = System.nanoTime();
      try {
        long member =
            calledOperation == TimedCall.CalledOperation.READ
                ? read()
                : target.write(key, Integer.toString(timedCalls.size()));
        answering.add(member);
        return ended(start, member, TimedCall.TimedCallEnd.SUCCEEDED);
      } catch (Exception e) {
        lastFailures.put(calledOperation, e.toString().replaceAll("\\R", " "));
        return ended(
            start,
            0,
            target.isUnknown(e) ? TimedCall.TimedCallEnd.UNKNOWN : TimedCall.TimedCallEnd.FAILED);
      }
    }

    private long read() throws Exception {
      return isSerializable ? target.readSerializable(key) : target.read(key);
    }

    private TimedCall ended(long start, long member, TimedCall.TimedCallEnd timedCallEnd) {
      return new TimedCall(calledOperation, number, start, System.nanoTime(), member, timedCallEnd);
    }
  }
}
