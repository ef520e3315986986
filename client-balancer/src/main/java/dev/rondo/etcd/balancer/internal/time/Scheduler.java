package dev.rondo.etcd.balancer.internal.time;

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
 * The clock, the timers, the random numbers and the threads of one connection. No other class of
 * the client gets them from the JDK. Safe for use by many threads.
 *
 * <p>Tasks and timers run one at a time, and must not block. What may block goes to {@link
 * #callbacks} or {@link #executeBlocking}. After the close, timers are ignored, and tasks still
 * run.
 */
public abstract class Scheduler implements Executor {
  /** A connection, which has a scheduler. */
  public interface Owner {
    /** Returns the scheduler of this connection. */
    Scheduler scheduler();
  }

  private final Deadline.Ticker clock;
  private final ScheduledExecutorService timers;
  private final PauseDetector pauses = new PauseDetector();
  private final CloseWait closeWait = new CloseWait(this);
  private final Set<Timer> dueAtClose = Collections.synchronizedSet(new LinkedHashSet<>());

  Scheduler(Deadline.Ticker clock, ScheduledExecutorService timers) {
    this.clock = clock;
    this.timers = timers;
  }

  /** Returns a scheduler with threads of its own, on the clock of this machine. */
  public static Scheduler start() {
    return SystemScheduler.create();
  }

  /** Returns the scheduler of a {@code Connection}; this package cannot depend on that type. */
  public static Scheduler of(Object connection) {
    return ((Owner) connection).scheduler();
  }

  /** Returns the reading of a monotonic clock. Only differences have a meaning. */
  public final long nanoTime() {
    return clock.nanoTime();
  }

  /** Returns the time since a reading of {@link #nanoTime}. */
  public final Duration since(long nanoTime) {
    return Duration.ofNanos(nanoTime() - nanoTime);
  }

  /** Returns a deadline on this clock. */
  public final Deadline deadline(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS, clock);
  }

  /** Returns the time of day, for people to read. It may jump. */
  public abstract Instant now();

  /** Returns a generator for jitter and choices. Use it at once, and do not keep it. */
  public abstract RandomGenerator random();

  /**
   * Returns a positive number that nobody else has drawn, but for a chance of one in 2^63. Unlike
   * those of {@link #random}, it differs between copies of one process image.
   */
  public abstract long uniqueId();

  /**
   * Returns the executor for tasks that usually end quickly but may block. It never rejects one.
   */
  public abstract Executor callbacks();

  /** Runs a task that usually blocks, on a thread of its own. */
  public abstract void executeBlocking(Runnable task);

  /**
   * Runs a short task on a thread of the connection, and waits for its result even if interrupted.
   *
   * <p>For {@code close()} methods that start a call. Netty leaves a thread-local map in each
   * thread that sends a request, and in the thread that undeploys a web application, that map keeps
   * the class loader.
   */
  public <T> T callOnOwnThread(Supplier<T> task) {
    return task.get(); // for a scheduler that has no threads
  }

  /** Blocks until {@code future} is done in any way, but for no longer than {@code timeout}. */
  public abstract void await(Future<?> future, Duration timeout) throws InterruptedException;

  /** Blocks as {@link Future#get()} does. */
  public final <T> T get(Future<T> future) throws InterruptedException, ExecutionException {
    await(future, ChronoUnit.FOREVER.getDuration());
    return future.get();
  }

  /** Blocks for this time. */
  public final void sleep(Duration time) throws InterruptedException {
    await(new CompletableFuture<>(), time);
  }

  /** Runs {@code task} soon; after the close, on the calling thread. */
  @Override
  public final void execute(Runnable task) {
    try {
      timers.execute(task);
    } catch (RejectedExecutionException closed) {
      task.run();
    }
  }

  /** Returns the executor of {@link #execute}, which rejects tasks after the close. */
  final Executor untilClosed() {
    return timers;
  }

  /** Runs {@code task} after this time. */
  public final Timer after(Duration delay, Runnable task) {
    return after(Timer.nanos(delay), Runnable::run, task);
  }

  /**
   * Hands {@code task} to {@code executor} after this time. It can be cancelled until it starts.
   */
  public final Timer after(long nanos, Executor executor, Runnable task) {
    Timer timer = new Timer(executor, task);
    long dueAt = nanoTime() + Math.max(0, nanos);
    try {
      timer.setAlarm(timers.schedule(() -> fire(timer, dueAt), nanos, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException closed) {
      // ignored, like the timers that were set before the close
    }
    return timer;
  }

  private void fire(Timer timer, long dueAt) {
    long now = nanoTime();
    timer.fire(); // first, because the rest may fail without memory
    pauses.timerFired(now, now - dueAt);
  }

  public final PauseDetector pauses() {
    return pauses;
  }

  public final CloseWait closeWait() {
    return closeWait;
  }

  /** Runs {@code task} after this time, unless {@code awaited} ends before. */
  public final void unlessDone(CompletableFuture<?> awaited, long nanos, Runnable task) {
    if (!awaited.isDone()) {
      Timer timer = after(nanos, Runnable::run, task);
      var unused = awaited.whenComplete((value, failure) -> timer.cancel());
    }
  }

  /** Runs {@code task} after this time or at the close, for a pause whose end a caller awaits. */
  public final void afterOrAtClose(Duration delay, Runnable task) {
    Timer atClose = new Timer(Runnable::run, task);
    dueAtClose.add(atClose);
    if (isClosed()) {
      fireOnce(atClose);
    } else {
      after(delay, () -> fireOnce(atClose));
    }
  }

  private void fireOnce(Timer timer) {
    if (dueAtClose.remove(timer)) {
      timer.fire();
    }
  }

  /** Hands {@code task} to {@code executor} after each interval, until the timer is cancelled. */
  public final Timer every(Duration interval, Executor executor, Runnable task) {
    Timer timer = new Timer(executor, task);
    long nanos = Timer.nanos(interval);
    try {
      timer.setAlarm(
          timers.scheduleWithFixedDelay(timer::fire, nanos, nanos, TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException closed) {
      // ignored, like the timers that were set before the close
    }
    return timer;
  }

  /** Returns whether timers are ignored. */
  public final boolean isClosed() {
    return timers.isShutdown();
  }

  /** Drops all timers, and ends each thread as soon as it is idle. */
  public void close() {
    timers.shutdown();
    List.copyOf(dueAtClose).forEach(this::fireOnce);
  }
}
