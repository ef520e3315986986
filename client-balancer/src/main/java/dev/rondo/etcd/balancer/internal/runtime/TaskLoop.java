package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs the tasks and timers of one component one at a time, so that the component's state needs no
 * lock. The tasks run on the connection's scheduler, and must not block.
 */
public final class TaskLoop implements Executor {
  private final Scheduler scheduler;
  private final SerialExecutor tasks;
  private final Executor timers;
  private final Runnable ifShutDown;

  /**
   * Creates a loop that runs on the scheduler's timer thread.
   *
   * @param ifShutDown called whenever a task tries to start a timer after the connection has been
   *     closed, because that timer will never fire. The connection may have been closed even before
   *     the loop's owner was created.
   */
  public TaskLoop(Scheduler scheduler, Runnable ifShutDown) {
    this(scheduler, scheduler.untilClosed(), true, ifShutDown);
  }

  /**
   * Returns a loop whose tasks and timers run on the scheduler's thread pool instead of its timer
   * thread, so that they do not delay other timers.
   */
  public static TaskLoop onPool(Scheduler scheduler) {
    return new TaskLoop(scheduler, scheduler.callbacks(), false, () -> {});
  }

  private TaskLoop(
      Scheduler scheduler, Executor executor, boolean isOnTimerThread, Runnable ifShutDown) {
    this.scheduler = scheduler;
    this.tasks = new SerialExecutor(executor);
    this.timers = isOnTimerThread ? tasks::executeInline : tasks;
    this.ifShutDown = ifShutDown;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  /** See {@link SerialExecutor#executeInline}. */
  public void executeInline(Runnable task) {
    // An application's thread may also run a task that releases the Netty buffer of a response.
    boolean needsRemoval = NettyThreadLocals.needsRemoval();
    tasks.executeInline(task);
    NettyThreadLocals.removeIf(needsRemoval);
  }

  /**
   * Runs {@code task} in this loop after {@code delay}. Must be called from a task of this loop.
   */
  public Timer after(Duration delay, Runnable task) {
    return after(Timer.nanos(delay), task);
  }

  /**
   * Runs {@code task} in this loop after {@code nanos}. Must be called from a task of this loop.
   */
  public Timer after(long nanos, Runnable task) {
    if (scheduler.isClosed()) {
      ifShutDown.run();
    }
    return scheduler.after(nanos, timers, task);
  }

  /** Returns the scheduler, for its clock and its random numbers. */
  public Scheduler scheduler() {
    return scheduler;
  }
}
