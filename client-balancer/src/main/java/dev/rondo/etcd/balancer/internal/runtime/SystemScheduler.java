package dev.rondo.etcd.balancer.internal.runtime;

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
 * The scheduler for a real connection. It has one thread for timers and a thread pool for tasks
 * that may block.
 *
 * <p>The pool never rejects a task, even after the scheduler has been closed, because callers must
 * still be notified of the calls that fail during the close. If the JVM cannot create a thread for
 * a task, the scheduler tries again later.
 */
final class SystemScheduler extends Scheduler {

  private static final long RETRY_MILLIS = 100;
  private static final AtomicInteger CONNECTIONS = new AtomicInteger();

  private final ThreadPoolExecutor pool;
  private final ElasticExecutor shared;
  private final Queue<Runnable> unstarted = new ConcurrentLinkedQueue<>(); // waiting for a thread

  /**
   * Creates the scheduler for a new connection. Its threads have the connection's sequence number
   * in their names, and use the calling thread's context class loader.
   */
  static SystemScheduler create() {
    String name = "rondo-" + CONNECTIONS.incrementAndGet();
    var timers = new ScheduledThreadPoolExecutor(1);
    ThreadFactory threads = daemons(name + "-timer");
    timers.setThreadFactory(worker -> threads.newThread(() -> runTimers(timers, worker)));
    timers.setRemoveOnCancelPolicy(true);
    timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false); // overdue timers still run
    timers.prestartCoreThread(); // creating a thread may be impossible later
    return new SystemScheduler(name, timers);
  }

  /**
   * The body of the timer thread. If the heap is full, an {@link OutOfMemoryError} may hit this
   * thread while it waits for the next timer, and the executor then cannot create a replacement
   * either. So this thread keeps trying to start a replacement, and terminates only when it has
   * succeeded.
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

  /**
   * Starts a timer thread if there is none. Returns false if there is not enough memory to do so.
   */
  private static boolean tryStartThread(ThreadPoolExecutor timers) {
    try {
      timers.prestartCoreThread();
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  private SystemScheduler(String name, ScheduledExecutorService timers) {
    // Use gRPC's own ticker, because interceptors may compare our deadlines with theirs.
    super(Deadline.getSystemTicker(), timers);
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
      // The caller checks the state of the future itself.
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
    } catch (OutOfMemoryError e) { // the JVM cannot create a thread
      unstarted.add(task);
      later(() -> retry(task));
    }
  }

  @Override
  public <T> T callOnOwnThread(Supplier<T> task) {
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(task, pool);
    } catch (OutOfMemoryError e) { // the JVM cannot create a thread
      return task.get();
    }
    return result.join();
  }

  /**
   * Schedules another try to start a thread. This uses the scheduler's timer thread, which already
   * exists. The JDK's delayed executor is only the fallback after the close, because it may be
   * unable to start its own thread too.
   */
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
    List.copyOf(unstarted).forEach(this::retry); // the close has cancelled their retry timers
  }

  /**
   * A holder class, so that the JDK's security providers are not loaded until the first unique ID
   * is needed.
   */
  private static final class Entropy {
    /**
     * Gets its randomness from the operating system. Processes that are cloned from one image
     * (CRaC, SnapStart, a cloned VM) share the state of any generator that lives in the heap, and
     * would all generate the same numbers.
     */
    static final SecureRandom SOURCE = new SecureRandom();
  }
}
