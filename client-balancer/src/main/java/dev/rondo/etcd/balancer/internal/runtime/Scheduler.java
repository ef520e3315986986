package dev.rondo.etcd.balancer.internal.runtime;

import io.grpc.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Provides the clock, timers, random numbers and threads for one connection. No other class in the
 * client gets these directly from the JDK, so that the whole client can run on simulated time.
 * Thread-safe.
 *
 * <p>Tasks and timers run one at a time, and must not block. Use {@link #callbacks} or {@link
 * #executeBlocking} for work that may block. After the scheduler has been closed, it ignores timers
 * but still runs tasks.
 */
public abstract class Scheduler implements Executor {
  private final Deadline.Ticker clock;
  private final ScheduledExecutorService timers;
  private final PauseDetector pauses = new PauseDetector();
  private final CloseWait closeWait = new CloseWait(this);
  private final Set<Timer> dueAtClose = Collections.synchronizedSet(new LinkedHashSet<>());

  Scheduler(Deadline.Ticker clock, ScheduledExecutorService timers) {
    this.clock = clock;
    this.timers = timers;
  }

  /** Creates a scheduler that has its own threads and uses the system clock. */
  public static Scheduler start() {
    return SystemScheduler.create();
  }

  /**
   * Returns the current reading of a monotonic clock, in nanoseconds. As with {@link
   * System#nanoTime}, only the difference between two readings is meaningful.
   */
  public final long nanoTime() {
    return clock.nanoTime();
  }

  /** Returns the time since a reading of {@link #nanoTime}. */
  public final Duration since(long nanoTime) {
    return Duration.ofNanos(nanoTime() - nanoTime);
  }

  /** Returns a gRPC deadline that expires {@code nanos} from now on this scheduler's clock. */
  public final Deadline deadline(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS, clock);
  }

  /** Returns the wall-clock time. It may jump, so never measure a duration with it. */
  public abstract Instant now();

  /**
   * Returns a random generator for jitter and random choices. Use it immediately and do not store
   * it, because it may belong to the calling thread.
   */
  public abstract RandomGenerator random();

  /**
   * Returns a random positive ID. The chance that two IDs are equal is one in 2^63. Unlike the
   * numbers from {@link #random}, these IDs also differ between processes that were cloned from the
   * same process image.
   */
  public abstract long uniqueId();

  /**
   * Returns the executor for tasks that are usually short but may block. It never rejects a task.
   */
  public abstract Executor callbacks();

  /** Runs a task that usually blocks, on a thread of its own. */
  public abstract void executeBlocking(Runnable task);

  /**
   * Runs a short task on one of the connection's threads, and waits for its result even if the
   * calling thread is interrupted.
   *
   * <p>{@code close()} methods use this to send their requests. Netty leaves a thread-local map in
   * each thread that sends a request. If that thread is the one that undeploys a web application,
   * the map keeps the application's class loader from being garbage collected.
   */
  public <T> T callOnOwnThread(Supplier<T> task) {
    return task.get(); // for a scheduler that has no threads
  }

  /**
   * Blocks until {@code future} has succeeded, failed or been cancelled, but for no longer than
   * {@code timeout}. Throws no exception for a failure or a timeout.
   */
  public abstract void await(Future<?> future, Duration timeout) throws InterruptedException;

  /** Blocks as {@link Future#get()} does. */
  public final <T> T get(Future<T> future) throws InterruptedException, ExecutionException {
    await(future, ChronoUnit.FOREVER.getDuration());
    return future.get();
  }

  /** Blocks the calling thread for the given time on this scheduler's clock. */
  public final void sleep(Duration time) throws InterruptedException {
    await(new CompletableFuture<>(), time);
  }

  /**
   * Runs {@code task} on the timer thread as soon as possible. If the scheduler is closed, runs it
   * on the calling thread instead.
   */
  @Override
  public final void execute(Runnable task) {
    try {
      timers.execute(task);
    } catch (RejectedExecutionException closed) {
      task.run();
    }
  }

  /**
   * Returns the executor behind {@link #execute}. Unlike that method, it rejects tasks once the
   * scheduler is closed.
   */
  final Executor untilClosed() {
    return timers;
  }

  /** Runs {@code task} on the timer thread after {@code delay}. */
  public final Timer after(Duration delay, Runnable task) {
    return after(Timer.nanos(delay), Runnable::run, task);
  }

  /**
   * Submits {@code task} to {@code executor} after {@code nanos}. The returned timer can cancel the
   * task until the task starts.
   */
  public final Timer after(long nanos, Executor executor, Runnable task) {
    Timer timer = new Timer(executor, task);
    long dueAt = nanoTime() + Math.max(0, nanos);
    try {
      timer.setAlarm(timers.schedule(() -> fire(timer, dueAt), nanos, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException closed) {
      // The scheduler is closed. Drop this timer, like the timers that were pending at the close.
    }
    return timer;
  }

  private void fire(Timer timer, long dueAt) {
    long now = nanoTime();
    timer.fire(); // first, because the next line may fail if the heap is full
    pauses.timerFired(now, now - dueAt);
  }

  public final PauseDetector pauses() {
    return pauses;
  }

  public final CloseWait closeWait() {
    return closeWait;
  }

  /** Runs {@code task} after {@code nanos}, unless {@code awaited} completes first. */
  public final void unlessDone(CompletableFuture<?> awaited, long nanos, Runnable task) {
    if (!awaited.isDone()) {
      Timer timer = after(nanos, Runnable::run, task);
      var unused = awaited.whenComplete((value, failure) -> timer.cancel());
    }
  }

  /**
   * Runs {@code task} after {@code delay} or when the scheduler is closed, whichever comes first.
   * Use this method if a caller is waiting for the task, and would hang if the timer were dropped.
   */
  public final void afterOrAtClose(Duration delay, Runnable task) {
    Timer atClose = new Timer(Runnable::run, task);
    dueAtClose.add(atClose);
    if (isClosed()) {
      fireOnce(atClose);
    } else {
      after(delay, () -> fireOnce(atClose));
    }
  }

  /** Returns a future that completes with true after {@code delay}, or when this is closed. */
  public final CompletableFuture<Boolean> pause(Duration delay) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    afterOrAtClose(delay, () -> over.complete(true));
    return over;
  }

  private void fireOnce(Timer timer) {
    if (dueAtClose.remove(timer)) {
      timer.fire();
    }
  }

  /**
   * Submits {@code task} to {@code executor} repeatedly, with {@code interval} between the
   * submissions, until the returned timer is cancelled.
   */
  public final Timer every(Duration interval, Executor executor, Runnable task) {
    Timer timer = new Timer(executor, task);
    long nanos = Timer.nanos(interval);
    try {
      timer.setAlarm(
          timers.scheduleWithFixedDelay(timer::fire, nanos, nanos, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException closed) {
      // The scheduler is closed. Drop this timer, like the timers that were pending at the close.
    }
    return timer;
  }

  /** Returns whether the scheduler has been closed, and therefore ignores timers. */
  public final boolean isClosed() {
    return timers.isShutdown();
  }

  /**
   * Drops all pending timers, except that the tasks of {@link #afterOrAtClose} run now. Each of the
   * scheduler's threads terminates as soon as it is idle.
   */
  public void close() {
    timers.shutdown();
    List.copyOf(dueAtClose).forEach(this::fireOnce);
  }
}
