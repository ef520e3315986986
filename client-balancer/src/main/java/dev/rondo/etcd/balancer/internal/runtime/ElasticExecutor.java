package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The executor for callbacks, which are usually short but may block. It normally uses at most one
 * worker thread per CPU core (but may always use two), and adds more workers when tasks have to
 * wait because the existing workers are blocked. A worker takes one task after another from a
 * shared queue, which is much cheaper than waking a thread for each task.
 */
final class ElasticExecutor implements Executor {
  /** Limits how long a task waits in the queue before the executor allows more workers. */
  private static final Duration MAX_WAIT = Duration.ofMillis(10);

  /** Limits how many workers may run in addition to the workers that may be blocked. */
  private static final int FREE_WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  private final Executor threads;
  private final Scheduler scheduler;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger workers = new AtomicInteger();
  private final AtomicBoolean isStarting = new AtomicBoolean(); // one worker starts at a time
  private final AtomicBoolean isMonitored = new AtomicBoolean();
  private volatile int maxWorkers = FREE_WORKERS;
  private volatile boolean isClosed;

  /**
   * Creates an executor that has no workers yet.
   *
   * @param threads runs each worker on its own thread, and must not limit the number of threads
   * @param scheduler provides the timers that detect waiting tasks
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

  /**
   * Lifts the limit on workers, so that a worker starts whenever a task would have to wait. A
   * closed scheduler runs no timers, so the executor could not detect blocked workers any more.
   */
  void close() {
    isClosed = true;
    ensureWorkers();
  }

  /**
   * Starts one worker, unless there are enough workers or one is already starting. If tasks are
   * still queued when the new worker runs, that worker starts the next one. This way, the
   * submitting thread wakes at most one thread, and a machine with no idle CPU cores gets no
   * additional threads.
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
      run(this::ensureWorkers); // run() catches an OutOfMemoryError
    }
    while (true) {
      for (; task != null; task = tasks.poll()) {
        run(task);
      }
      int others = workers.decrementAndGet(); // each of the others may be blocked in a task
      allow(others + FREE_WORKERS);
      if (tasks.isEmpty()) {
        return;
      }
      workers.incrementAndGet(); // a task arrived while this worker was still counted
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
    Thread.interrupted(); // do not let one task's interrupt affect the next task
  }

  /**
   * Passes a task's exception to the uncaught exception handler, as if the task had run on its own
   * thread.
   */
  private static void report(Throwable thrown) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    } catch (Throwable e) {
      // Probably out of memory. The worker must continue anyway.
    }
  }

  /**
   * Adds a marker task to the queue. If no worker has reached the marker after {@link #MAX_WAIT},
   * tasks are waiting too long, and the limit on workers is raised.
   */
  private void monitor() {
    if (!isMonitored.get() && isMonitored.compareAndSet(false, true)) {
      Marker marker = new Marker();
      tasks.add(marker);
      checkLater(marker);
    }
  }

  private void checkLater(Marker marker) {
    try {
      // A closed scheduler ignores this timer, but then close() starts workers for the waiting
      // tasks.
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

  /** A task that only records that a worker has reached its position in the queue. */
  private static final class Marker implements Runnable {
    private volatile boolean isReached;

    @Override
    public void run() {
      isReached = true;
    }
  }
}
