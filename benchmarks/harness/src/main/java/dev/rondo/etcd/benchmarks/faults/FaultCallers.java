package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.locks.LockSupport;

/** Makes calls in the background until it is stopped, and records them. Thread-safe. */
final class FaultCallers {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<TimedCall> ended = new ConcurrentLinkedQueue<>();
  private final Map<CalledOperation, String> lastFailures = new ConcurrentHashMap<>();
  private final Phaser running = new Phaser(1); // the owner, the loops, and the calls in flight
  private volatile boolean isStopping;

  /** Repeats {@code call}, which returns the id of the member that responded. */
  void repeat(CalledOperation operation, CallPace pace, Callable<Long> call) {
    long interval = pace.interval().toNanos();
    if (pace.threads() == 0) {
      inBackground(() -> startAtFixedRate(operation, interval, call));
    }
    for (int i = 0; i < pace.threads(); i++) {
      inBackground(() -> callWithPauses(operation, interval, call));
    }
  }

  private void startAtFixedRate(CalledOperation operation, long interval, Callable<Long> call) {
    for (long due = System.nanoTime(); !isStopping; due += interval) {
      start(operation, due, call);
      while (!isStopping && System.nanoTime() < due + interval) {
        LockSupport.parkNanos(due + interval - System.nanoTime());
      }
    }
  }

  private void callWithPauses(CalledOperation operation, long pause, Callable<Long> call) {
    while (!isStopping) {
      record(operation, System.nanoTime(), call);
      LockSupport.parkNanos(pause);
    }
  }

  /** Starts one call, whose time counts from {@code due}. */
  void start(CalledOperation operation, long due, Callable<Long> call) {
    inBackground(() -> record(operation, due, call));
  }

  private void inBackground(Runnable task) {
    running.register();
    threads.execute(
        () -> {
          try {
            task.run();
          } finally {
            running.arriveAndDeregister();
          }
        });
  }

  private void record(CalledOperation operation, long due, Callable<Long> call) {
    long member = 0;
    try {
      member = call.call();
    } catch (Exception e) {
      lastFailures.put(operation, operation + ": " + e.toString().replaceAll("\\R", " "));
    }
    ended.add(new TimedCall(operation, due, System.nanoTime(), member));
  }

  /** Returns the last failure of each operation. */
  List<String> lastFailures() {
    return List.copyOf(lastFailures.values());
  }

  /** Starts no more calls, waits for those in flight, and returns all calls. */
  List<TimedCall> stop() {
    isStopping = true;
    running.arriveAndAwaitAdvance();
    threads.shutdown();
    return List.copyOf(ended);
  }
}
