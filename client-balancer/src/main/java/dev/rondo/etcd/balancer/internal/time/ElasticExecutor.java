package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks on one thread for each processor, and on more when tasks have to wait because these
 * threads are blocked. A busy thread takes one task after the other, which is much cheaper than
 * waking a thread for each.
 */
final class ElasticExecutor implements Executor {
  /** How long a task may wait before more workers start. */
  private static final Duration MAX_WAIT = Duration.ofMillis(10);

  /** How many workers may run besides those that are blocked. */
  private static final int FREE_WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  private final Executor threads;
  private final Scheduler scheduler;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger workers = new AtomicInteger();
  private final AtomicBoolean isStarting = new AtomicBoolean(); // a worker that does not run yet
  private final AtomicBoolean isMonitored = new AtomicBoolean();
  private volatile int maxWorkers = FREE_WORKERS;
  private volatile boolean isClosed;

  /**
   * Creates an executor without workers.
   *
   * @param threads runs each worker on a thread of its own, without a limit
   * @param scheduler measures how long tasks wait
   */
  ElasticExecutor(Executor threads, Scheduler scheduler) {
    this.threads = threads;
    this.scheduler = scheduler;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    ensureWorkers();
  }

  /** From now on, starts a worker whenever a task would wait, because there are no timers. */
  void close() {
    isClosed = true;
    ensureWorkers();
  }

  /**
   * Starts a worker unless there are enough. It starts the next one itself if tasks are left, so
   * the caller wakes one thread at most, and a machine without free processors gets no more
   * threads.
   */
  private void ensureWorkers() {
    if (!isClosed && workers.get() >= maxWorkers) {
      monitor();
    } else if (!isStarting.get() && isStarting.compareAndSet(false, true)) {
      startWorker();
    }
  }

  private void startWorker() {
    workers.incrementAndGet();
    try {
      threads.execute(this::work);
    } catch (Throwable e) { // out of memory; the next task tries again
      workers.decrementAndGet();
      isStarting.set(false);
      throw e;
    }
  }

  private void work() {
    Runnable task = tasks.poll();
    isStarting.set(false);
    if (!tasks.isEmpty()) {
      run(this::ensureWorkers); // which fails without memory
    }
    while (true) {
      for (; task != null; task = tasks.poll()) {
        run(task);
      }
      int others = workers.decrementAndGet(); // all of them have a task, on which they may block
      allow(others + FREE_WORKERS);
      if (tasks.isEmpty()) {
        return;
      }
      workers.incrementAndGet(); // for a task that was added while this worker still counted
      task = tasks.poll();
    }
  }

  private void allow(int count) {
    if (maxWorkers != count) {
      maxWorkers = count;
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      report(e);
    }
    Thread.interrupted(); // a task must not leave it to the next one
  }

  /** Reports an exception as if the task had its own thread. */
  private static void report(Throwable thrown) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    } catch (Throwable e) {
      // out of memory; the worker must go on
    }
  }

  /** Sends a marker through the queue, to see whether tasks wait for too long. */
  private void monitor() {
    if (!isMonitored.get() && isMonitored.compareAndSet(false, true)) {
      Marker marker = new Marker();
      tasks.add(marker);
      checkLater(marker);
    }
  }

  private void checkLater(Marker marker) {
    try {
      // If that is ignored, close() starts workers for the tasks that wait.
      scheduler.after(MAX_WAIT, () -> check(marker));
    } catch (Throwable e) { // out of memory; the next task tries again
      isMonitored.set(false);
      throw e;
    }
  }

  private void check(Marker marker) {
    if (marker.isReached) {
      isMonitored.set(false);
    } else {
      allow(2 * workers.get() + FREE_WORKERS);
      checkLater(marker);
    }
    if (!tasks.isEmpty()) {
      ensureWorkers();
    }
  }

  /** A task that shows how far the workers have come. */
  private static final class Marker implements Runnable {
    private volatile boolean isReached;

    @Override
    public void run() {
      isReached = true;
    }
  }
}
