package dev.rondo.etcd.balancer.internal.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in order, so that state that only these tasks access needs no lock.
 * An exception from a task is logged, and does not stop later tasks. The client also uses this
 * class to call the application's listeners.
 *
 * <p>Tasks run on an underlying executor. If that executor rejects them, they run on the submitting
 * thread, so that no task is lost.
 */
public final class SerialExecutor implements Executor {
  private static final Logger log = LoggerFactory.getLogger(SerialExecutor.class);

  private final Executor executor;
  private final String name;
  private final UnaryOperator<Throwable> forLog;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** Creates an executor for the client's own tasks, which run on {@code executor}. */
  public SerialExecutor(Executor executor) {
    this(executor, "a task");
  }

  /**
   * Creates an executor whose tasks run on {@code executor}.
   *
   * @param name describes the tasks in the log, such as {@code the listener of a watch}
   */
  public SerialExecutor(Executor executor, String name) {
    this(executor, name, UnaryOperator.identity());
  }

  /**
   * Creates an executor for tasks whose exceptions must not be logged as they are.
   *
   * @param forLog returns the exception to log instead of the one that a task has thrown
   */
  public SerialExecutor(Executor executor, String name, UnaryOperator<Throwable> forLog) {
    this.executor = executor;
    this.name = name;
    this.forLog = forLog;
  }

  /** Queues {@code task} to run on the underlying executor. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (isRunning.get()) {
      return; // the running thread checks for new tasks before it stops
    }
    try {
      executor.execute(() -> drain(true));
    } catch (RejectedExecutionException e) {
      drain(false);
    }
  }

  /**
   * Queues {@code task}, and runs all queued tasks on the calling thread. If tasks are already
   * being run, this method returns immediately, and the thread that is running them also runs
   * {@code task}.
   */
  public void executeInline(Runnable task) {
    tasks.add(task);
    drain(false);
  }

  private void drain(boolean isOnExecutor) {
    // The outer loop picks up a task that was added after the last poll but while isRunning was
    // still set.
    while (!tasks.isEmpty() && isRunning.compareAndSet(false, true)) {
      try {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          run(task);
          if (isOnExecutor) {
            Thread.interrupted(); // do not let one task's interrupt affect the next task
          }
        }
      } finally {
        isRunning.set(false);
      }
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) { // listeners in Kotlin may throw checked exceptions
      log.warn(
          "{} failed; correct the cause that the stack trace shows, or report a bug if the cause is"
              + " in Rondo",
          name,
          forLog.apply(e));
    }
  }
}
