package dev.rondo.etcd.spring.threads;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A repeatable action that may block, and therefore runs on a thread of its own. The caller waits
 * for the action, so actions normally run one after the other, but it waits for only two seconds.
 *
 * <p>Requests that arrive while the action is running are merged into one further run. An action
 * that never returns therefore costs one thread, and delays its callers only once. Thread-safe.
 */
public final class IsolatedTask {
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private final ConfigThreads threads;
  private final String threadName;
  private final Runnable action;

  // Guarded by this.
  private @Nullable Worker worker; // null while the action is not running
  private boolean isRequested;

  /** The thread that runs the action, and the time at which callers stop waiting for it. */
  private record Worker(Thread thread, long deadline) {}

  public IsolatedTask(ConfigThreads threads, String threadName, Runnable action) {
    this.threads = threads;
    this.threadName = threadName;
    this.action = action;
  }

  /** Has the action run once more, and waits until it has finished or has taken too long. */
  public void run() {
    Worker current = request();
    if (!current.thread().equals(Thread.currentThread())) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(current.thread(), current.deadline() - System.nanoTime());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized Worker request() {
    isRequested = true;
    if (worker == null || !worker.thread().isAlive()) { // an Error may have ended the thread
      Thread thread = threads.start(threadName, this::work);
      worker = new Worker(thread, System.nanoTime() + MAX_WAIT.toNanos());
    }
    return worker;
  }

  private void work() {
    while (takeRequest()) {
      action.run();
    }
  }

  private synchronized boolean takeRequest() {
    Thread.interrupted(); // the previous run may have left the flag set
    if (!isRequested || threads.isStopped()) {
      worker = null;
      return false;
    }
    isRequested = false;
    return true;
  }
}
