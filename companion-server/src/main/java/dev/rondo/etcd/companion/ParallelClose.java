package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Closes each member on a thread of its own, and waits for a limited time. After a full heap, the
 * threads that a member waits for may be dead, which must hold up neither the others nor the
 * caller.
 */
final class ParallelClose {
  private final Map<CompanionMember, Future<?>> closing = new LinkedHashMap<>();

  /** Starts to close all members. */
  ParallelClose(List<CompanionMember> members) {
    for (var member : members) {
      var task = new FutureTask<>(() -> FailureMonitor.insist(member::close), null);
      closing.put(member, task);
      var thread = new Thread(task, "companion-close-" + member.name());
      thread.setDaemon(true);
      thread.start();
    }
  }

  /**
   * Waits until all members are closed, even if the thread is interrupted.
   *
   * @throws IllegalStateException if a member has failed to stop, or has not stopped in time. It
   *     serves no clients, though.
   */
  void await(Duration atMost) {
    long deadline = System.nanoTime() + atMost.toNanos();
    IllegalStateException first = null;
    for (var entry : closing.entrySet()) {
      var member = entry.getKey();
      try {
        await(entry.getValue(), deadline);
      } catch (ExecutionException | TimeoutException e) {
        member.cutOffClients();
        var failure = explain(member.name(), e, atMost);
        if (first == null) {
          first = failure;
        } else {
          first.addSuppressed(failure);
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private static void await(Future<?> task, long deadline)
      throws ExecutionException, TimeoutException {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          task.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
          return;
        } catch (InterruptedException e) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static IllegalStateException explain(String member, Exception e, Duration atMost) {
    var consequence = "; it serves no clients, but its threads may remain until the JVM exits";
    return e instanceof TimeoutException
        ? new IllegalStateException(
            member + " has not stopped within " + UnitText.duration(atMost) + consequence)
        : new IllegalStateException(member + " could not be stopped" + consequence, e.getCause());
  }
}
