package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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
  void repeat(CalledOperation operation, CallPace pace, Callable<CompletableFuture<Long>> call) {
    long interval = pace.interval().toNanos();
    if (pace.threads() == 0) {
      inBackground(() -> startAtFixedRate(operation, interval, call));
    }
    for (int i = 0; i < pace.threads(); i++) {
      inBackground(() -> callWithPauses(operation, interval, call));
    }
  }

  private void startAtFixedRate(
      CalledOperation operation, long interval, Callable<CompletableFuture<Long>> call) {
    for (long due = System.nanoTime(); !isStopping; due += interval) {
      var unused = start(operation, due, call);
      while (!isStopping && System.nanoTime() < due + interval) {
        LockSupport.parkNanos(due + interval - System.nanoTime());
      }
    }
  }

  private void callWithPauses(
      CalledOperation operation, long pause, Callable<CompletableFuture<Long>> call) {
    while (!isStopping) {
      var unused = start(operation, System.nanoTime(), call).join();
      LockSupport.parkNanos(pause);
    }
  }

  /** Makes one call, which may block before it begins. Its time counts from now. */
  void once(CalledOperation operation, Callable<CompletableFuture<Long>> call) {
    long due = System.nanoTime();
    inBackground(() -> start(operation, due, call).join());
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

  /** Starts a call whose time counts from {@code due}. The future does not fail. */
  private CompletableFuture<TimedCall> start(
      CalledOperation operation, long due, Callable<CompletableFuture<Long>> call) {
    CompletableFuture<Long> response;
    try {
      response = call.call();
    } catch (Exception e) {
      response = CompletableFuture.failedFuture(e);
    }
    running.register();
    return response.handle(
        (member, failure) -> {
          var timed =
              new TimedCall(operation, due, System.nanoTime(), failure == null ? member : 0);
          if (failure != null) {
            lastFailures.put(
                operation, operation + ": " + failure.toString().replaceAll("\\R", " "));
          }
          ended.add(timed);
          running.arriveAndDeregister();
          return timed;
        });
  }

  /** Returns the last failure of each operation. */
  List<String> lastFailures() {
    return List.copyOf(lastFailures.values());
  }

  /** Starts no more calls. */
  void halt() {
    isStopping = true;
  }

  /** Starts no more calls, waits for those in flight, and returns all calls. */
  List<TimedCall> stop() {
    halt();
    running.arriveAndAwaitAdvance();
    threads.shutdown();
    return List.copyOf(ended);
  }
}
