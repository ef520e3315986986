package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs callbacks on the application's executors. Falls back to the connection's own threads if an
 * executor rejects a task, would run it on the submitting thread, or is shut down before it has run
 * it: {@code shutdownNow()} drops tasks without notice. Safe for use by many threads.
 */
public final class CallbackExecutors {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  private final Scheduler scheduler;
  private final Map<Runnable, ExecutorService> queued = new ConcurrentHashMap<>();
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** Starts no timer until a callback waits in an executor. */
  public CallbackExecutors(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Returns an executor that prefers {@code application}. A thread of the connection submits the
   * tasks, because {@code execute} of a full executor may block.
   */
  public Executor guard(Executor application) {
    Executor submitter = new SerialExecutor(scheduler.callbacks());
    return task -> submitter.execute(() -> new HandedOver(task).start(application));
  }

  private void checkLater() {
    if (isCheckDue.get() || !isCheckDue.compareAndSet(false, true)) {
      return;
    }
    if (scheduler.isClosed()) { // applications often close the client first, and the executor next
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
    } catch (RuntimeException e) { // the executors of Jakarta EE refuse to say
      queued.remove(callback);
    }
  }

  /** A task that runs exactly once, whatever the application's executor does with it. */
  private final class HandedOver extends AtomicBoolean implements Runnable {
    private static final long serialVersionUID = 1L;

    private final transient Runnable task;
    private transient volatile @Nullable Thread submittingThread;

    HandedOver(Runnable task) {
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
      } catch (Throwable e) { // full, shut down or broken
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
