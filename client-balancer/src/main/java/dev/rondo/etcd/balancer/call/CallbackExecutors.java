package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the application's executors so that every callback runs exactly once. Thread-safe.
 *
 * <p>A callback runs on the connection's own threads instead if the executor rejects it, tries to
 * run it on the submitting thread, or is shut down while the callback is queued. This class detects
 * a shutdown by polling, because {@code shutdownNow()} drops tasks without notice.
 */
public final class CallbackExecutors {
  /** How often to check whether an executor with queued callbacks has been shut down. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  private final Scheduler scheduler;
  private final Map<Runnable, ExecutorService> queued = new ConcurrentHashMap<>();
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** Creates an instance. Polling starts only when a callback is queued in an executor. */
  public CallbackExecutors(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Returns an executor that runs tasks on {@code application} if possible. The tasks are submitted
   * from one of the connection's pool threads, because {@code execute} may block if the executor is
   * full.
   */
  public Executor guard(Executor application) {
    Executor submitter = new SerialExecutor(scheduler.callbacks());
    return task -> submitter.execute(() -> new RunOnceTask(task).start(application));
  }

  private void checkLater() {
    if (isCheckDue.get() || !isCheckDue.compareAndSet(false, true)) {
      return;
    }
    if (scheduler.isClosed()) { // applications often close the client before their executor
      scheduler.executeBlocking(this::sleepAndCheck);
    } else {
      scheduler.afterOrAtClose(CHECK_INTERVAL, () -> scheduler.callbacks().execute(this::check));
    }
  }

  private void sleepAndCheck() {
    try {
      scheduler.sleep(CHECK_INTERVAL);
      check();
    } catch (InterruptedException e) {
      isCheckDue.set(false);
      Thread.currentThread().interrupt();
    }
  }

  private void check() {
    isCheckDue.set(false);
    queued.forEach(this::takeBackIfShutDown);
    if (!queued.isEmpty()) {
      checkLater();
    }
  }

  private void takeBackIfShutDown(Runnable callback, ExecutorService executor) {
    try {
      if (executor.isShutdown() && queued.remove(callback) != null) {
        scheduler.callbacks().execute(callback);
      }
    } catch (RuntimeException e) { // Jakarta EE's managed executors throw from isShutdown()
      queued.remove(callback);
    }
  }

  /** A task that runs exactly once, whatever the application's executor does with it. */
  private final class RunOnceTask extends AtomicBoolean implements Runnable {
    private static final long serialVersionUID = 1L;

    private final transient Runnable task;
    private transient volatile @Nullable Thread submittingThread;

    RunOnceTask(Runnable task) {
      this.task = task;
    }

    void start(Executor application) {
      submittingThread = Thread.currentThread();
      try {
        if (application instanceof ExecutorService service) {
          queued.put(this, service);
          checkLater();
        }
        application.execute(this);
      } catch (Throwable e) { // the executor is full, shut down or broken
        scheduler.callbacks().execute(this::runOnce);
      } finally {
        submittingThread = null;
      }
    }

    @Override
    public void run() {
      if (Thread.currentThread() == submittingThread) {
        scheduler.callbacks().execute(this::runOnce);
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
