package dev.rondo.etcd.balancer.internal.time;

import io.grpc.Deadline;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The scheduler of a real connection: a thread for timers, and a pool for tasks that may block.
 *
 * <p>The pool never rejects a task, not even after the close, because callers must still be
 * notified of the calls that end then. If no thread can be created, it retries.
 */
final class SystemScheduler extends Scheduler {

  private static final long RETRY_MILLIS = 100;
  private static final AtomicInteger CONNECTIONS = new AtomicInteger();

  private final ThreadPoolExecutor pool;
  private final ElasticExecutor shared;
  private final Queue<Runnable> unstarted = new ConcurrentLinkedQueue<>(); // for lack of a thread

  /** Creates the threads of a connection, with its number and the caller's context class loader. */
  static SystemScheduler create() {
    String name = "rondo-" + CONNECTIONS.incrementAndGet();
    var timers = new ScheduledThreadPoolExecutor(1);
    ThreadFactory threads = daemons(name + "-timer");
    timers.setThreadFactory(worker -> threads.newThread(() -> runTimers(timers, worker)));
    timers.setRemoveOnCancelPolicy(true);
    timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false); // those that are due still run
    timers.prestartCoreThread(); // later it may be impossible to create one
    return new SystemScheduler(name, timers);
  }

  /**
   * Runs the thread for timers. A full heap may end it while it waits, and then the executor cannot
   * make another one either. So this one stays until it has a successor.
   */
  private static void runTimers(ThreadPoolExecutor timers, Runnable worker) {
    try {
      worker.run();
    } catch (OutOfMemoryError e) {
      while (!tryStartThread(timers)) {
        Timer.pauseAfter(e);
      }
      throw e;
    }
  }

  /** Starts the thread for timers if it is missing; returns false if there is no memory for it. */
  private static boolean tryStartThread(ThreadPoolExecutor timers) {
    try {
      timers.prestartCoreThread();
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  private SystemScheduler(String name, ScheduledExecutorService timers) {
    super(Deadline.getSystemTicker(), timers); // interceptors may compare deadlines with their own
    pool =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), daemons(name));
    shared = new ElasticExecutor(this::executeBlocking, this);
  }

  private static ThreadFactory daemons(String name) {
    return new DaemonThreads(name, Thread.currentThread().getContextClassLoader());
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public long uniqueId() {
    return Entropy.SOURCE.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public void await(Future<?> future, Duration timeout) throws InterruptedException {
    try {
      future.get(Timer.nanos(timeout), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      // the caller looks at the future
    }
  }

  @Override
  public Executor callbacks() {
    return shared;
  }

  @Override
  public void executeBlocking(Runnable task) {
    try {
      pool.execute(task);
    } catch (OutOfMemoryError e) { // no thread can be made
      unstarted.add(task);
      later(() -> retry(task));
    }
  }

  @Override
  public <T> T callOnOwnThread(Supplier<T> task) {
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(task, pool);
    } catch (OutOfMemoryError e) { // no thread can be made
      return task.get();
    }
    return result.join();
  }

  /** Prefers a timer, whose thread exists. That of the JDK may not start either. */
  private void later(Runnable retry) {
    after(Duration.ofMillis(RETRY_MILLIS), retry);
    if (isClosed()) {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(retry);
    }
  }

  private void retry(Runnable task) {
    if (unstarted.remove(task)) {
      executeBlocking(task);
    }
  }

  @Override
  public void close() {
    super.close();
    shared.close();
    pool.setKeepAliveTime(0, TimeUnit.SECONDS);
    List.copyOf(unstarted).forEach(this::retry); // their timers were cancelled
  }

  /** A class of its own, so that the JDK's security providers are loaded at the first use. */
  private static final class Entropy {
    /**
     * Asks the operating system. Copies of one process image (CRaC, SnapStart, a cloned VM) share
     * the state of any generator that lives in the heap, and would draw the same numbers.
     */
    static final SecureRandom SOURCE = new SecureRandom();
  }
}
