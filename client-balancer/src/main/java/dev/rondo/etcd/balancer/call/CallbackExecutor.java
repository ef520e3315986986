package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs callbacks on the application's executor. Falls back to the connection's own threads if that
 * executor rejects a task, would run it on the submitting thread, or is shut down before it has run
 * it.
 *
 * <p>A thread of the connection submits the tasks, because {@code execute} of a full executor may
 * block.
 */
public final class CallbackExecutor implements Executor {
  private final Executor application;
  private final Executor fallback;
  private final QueuedCallbacks queued;
  private final SerialExecutor submitter;

  /**
   * Creates an executor.
   *
   * @param application runs the tasks if it can
   * @param fallback the connection's own threads
   */
  public CallbackExecutor(Executor application, Executor fallback, QueuedCallbacks queued) {
    this.queued = queued;
    this.application = application;
    this.fallback = fallback;
    this.submitter = new SerialExecutor(fallback);
  }

  @Override
  public void execute(Runnable task) {
    submitter.execute(() -> new HandedOver(task).start());
  }

  /** A task that runs exactly once, whatever the application's executor does with it. */
  private final class HandedOver extends AtomicBoolean implements Runnable {
    private static final long serialVersionUID = 1L;

    private final transient Runnable task;
    private transient volatile @Nullable Thread submittingThread;

    HandedOver(Runnable task) {
      this.task = task;
    }

    void start() {
      submittingThread = Thread.currentThread();
      try {
        if (application instanceof ExecutorService service) {
          queued.add(this, service);
        }
        application.execute(this);
      } catch (Throwable e) { // full, shut down or broken
        fallback.execute(this::runOnce);
      } finally {
        submittingThread = null;
      }
    }

    @Override
    public void run() {
      if (Thread.currentThread() == submittingThread) {
        fallback.execute(this::runOnce);
      } else {
        runOnce();
      }
    }

    private void runOnce() {
      if (compareAndSet(false, true)) {
        queued.remove(this);
        task.run();
      }
    }
  }
}
