package dev.rondo.etcd.balancer;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of one connection: a scheduler thread for timers, which must not block, and a pool
 * for tasks that may block.
 *
 * <p>The pool never rejects a task, not even after the close, because callers must still be
 * notified of the calls that end then. If no thread can be created, it retries.
 */
final class ConnectionThreads implements Executor {
  private static final long RETRY_MILLIS = 100;
  private static final AtomicInteger CONNECTIONS = new AtomicInteger();

  private final ScheduledThreadPoolExecutor scheduler;
  private final ThreadPoolExecutor pool;
  private final ElasticExecutor shared;
  private final Queue<Runnable> unstarted = new ConcurrentLinkedQueue<>(); // for lack of a thread

  /** Creates the threads of a connection, which have its number in their names. */
  ConnectionThreads() {
    String name = "rondo-" + CONNECTIONS.incrementAndGet();
    scheduler = new ScheduledThreadPoolExecutor(1, daemons(name + "-timer"));
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    scheduler.prestartCoreThread(); // later it may be impossible to create one
    pool =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), daemons(name));
    shared = new ElasticExecutor(this::executeNow, scheduler);
  }

  private static ThreadFactory daemons(String name) {
    AtomicInteger number = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Returns the scheduler for timers. Tasks must not block, and are rejected after the close. */
  ScheduledExecutorService scheduler() {
    return scheduler;
  }

  /** Runs a task that usually ends quickly, such as a callback, on a thread that others share. */
  @Override
  public void execute(Runnable task) {
    shared.execute(task);
  }

  /** Runs a task that usually blocks on a thread of its own. */
  void executeNow(Runnable task) {
    try {
      pool.execute(task);
    } catch (OutOfMemoryError e) { // no thread can be made
      unstarted.add(task);
      later(() -> retry(task));
    }
  }

  /** Prefers the scheduler, whose thread exists. That of the JDK may not start either. */
  private void later(Runnable retry) {
    try {
      var unused = scheduler.schedule(retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(retry);
    }
  }

  private void retry(Runnable task) {
    if (unstarted.remove(task)) {
      executeNow(task);
    }
  }

  /** Cancels all timers, and ends each thread as soon as it is idle. */
  void close() {
    scheduler.shutdown(); // runs tasks that were submitted without a delay, but no timers
    shared.close();
    pool.setKeepAliveTime(0, TimeUnit.SECONDS);
    List.copyOf(unstarted).forEach(this::retry); // their timers were cancelled
  }
}
