package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.balancer.internal.Calls;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Limits the number of threads that a connection's asynchronous transactions occupy, to {@link
 * #MAX_RUNS} for each executor. Further transactions wait in a queue without occupying a thread.
 * Thread-safe.
 */
final class RunQueue {
  static final int MAX_RUNS = 64;

  // Guarded by this. An empty key stands for the connection's own executor.
  private final Map<Optional<Executor>, ExecutorLoad> loads = new HashMap<>();

  /**
   * The two executors through which one transaction submits its runs.
   *
   * @param first for the first run, which joins the back of the queue
   * @param inTurn for the run after the transaction's commit turn has begun. That run joins the
   *     front of the queue, because other transactions are waiting for it.
   */
  record RunExecutors(Executor first, Executor inTurn) {}

  private static final class ExecutorLoad {
    final Deque<Runnable> waiting = new ArrayDeque<>();
    int running;
  }

  static RunQueue of(Calls calls) {
    return calls.shared(RunQueue.class, RunQueue::new);
  }

  /** Returns executors that run tasks on the executor of {@code calls}, subject to its limit. */
  RunExecutors executorsFor(Calls calls) {
    return new RunExecutors(
        task -> submit(calls, task, Deque::addLast), task -> submit(calls, task, Deque::addFirst));
  }

  private void submit(Calls calls, Runnable task, BiConsumer<Deque<Runnable>, Runnable> enqueue) {
    synchronized (this) {
      ExecutorLoad load =
          loads.computeIfAbsent(calls.settings().executor(), absent -> new ExecutorLoad());
      if (load.running == MAX_RUNS) {
        enqueue.accept(load.waiting, task);
        return;
      }
      load.running++;
    }
    execute(calls, task);
  }

  private void execute(Calls calls, Runnable task) {
    calls
        .executor()
        .execute(
            () -> {
              try {
                task.run();
              } finally {
                next(calls.settings().executor()).ifPresent(next -> execute(calls, next));
              }
            });
  }

  private synchronized Optional<Runnable> next(Optional<Executor> executor) {
    ExecutorLoad load = Objects.requireNonNull(loads.get(executor));
    Runnable next = load.waiting.poll();
    if (next == null && --load.running == 0) {
      loads.remove(executor);
    }
    return Optional.ofNullable(next);
  }
}
