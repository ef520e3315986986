package dev.rondo.etcd.balancer.internal;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Runs the tasks and timers of one owner one at a time, so that its state needs no lock. They run
 * on the connection's scheduler, and must not block.
 */
public final class TaskLoop implements Executor {
  private final ScheduledExecutorService scheduler;
  private final SerialExecutor tasks;
  private final Runnable ifShutDown;

  /**
   * Creates a loop.
   *
   * @param ifShutDown called in place of starting a timer once the connection is closed, which may
   *     have been before the owner was created
   */
  public TaskLoop(ScheduledExecutorService scheduler, Runnable ifShutDown) {
    this.scheduler = scheduler;
    this.tasks = new SerialExecutor(scheduler);
    this.ifShutDown = ifShutDown;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  /**
   * See {@link SerialExecutor#executeInline}. A scheduler that shuts down cannot discard this task.
   */
  public void executeInline(Runnable task) {
    tasks.executeInline(task);
  }

  /** Runs {@code task} after this time. To be called by a task. */
  public Timer after(Duration delay, Runnable task) {
    return after(Timer.nanos(delay), task);
  }

  /** Runs {@code task} after this time. To be called by a task. */
  public Timer after(long nanos, Runnable task) {
    return tasks.schedule(scheduler, nanos, task, ifShutDown);
  }
}
