package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The callbacks that wait in the application's executors. Takes them back from an executor that was
 * shut down, because {@code shutdownNow()} drops them without notice. Safe for use by many threads.
 */
public final class QueuedCallbacks {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  private final Scheduler scheduler;
  private final Map<Runnable, ExecutorService> queued = new ConcurrentHashMap<>();
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** Creates an empty set, which has no timer until a callback is added. */
  public QueuedCallbacks(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Adds a callback, which must do nothing if it is run a second time. */
  void add(Runnable callback, ExecutorService executor) {
    queued.put(callback, executor);
    checkLater();
  }

  void remove(Runnable callback) {
    queued.remove(callback);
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
}
