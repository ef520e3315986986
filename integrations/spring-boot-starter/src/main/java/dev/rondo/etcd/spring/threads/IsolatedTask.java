package dev.rondo.etcd.spring.threads;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A repeatable action that may block, and therefore runs on a thread of its own. The caller waits
 * for the action for a limited time, so actions run one after the other unless one of them blocks.
 *
 * <p>Requests that arrive while the action is running are merged into one further run. An action
 * that never returns therefore costs one thread, and delays its callers only once. Thread-safe.
 */
public final class IsolatedTask {
  /** How long callers normally wait for an action. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private final ConfigThreads threads;
  private final String threadName;
  private final Runnable action;

  // Guarded by this.
  private @Nullable Run current; // null while the action is not running
  private boolean isRequested;

  /** The work of one thread, and the time at which callers stop waiting for that work. */
  private record Run(CountDownLatch ended, long deadline) {}

  public IsolatedTask(ConfigThreads threads, String threadName, Runnable action) {
    this.threads = threads;
    this.threadName = threadName;
    this.action = action;
  }

  /**
   * Requests another run of the action, and waits for that run. If the action is already running,
   * the time limit of that earlier request applies.
   *
   * @return true if this call has waited and timed out
   */
  public boolean run(Duration maxWait) {
    Run run = request(maxWait);
    long left = run.deadline() - System.nanoTime();
    try {
      return left > 0 && !threads.isStopped() && !run.ended().await(left, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized Run request(Duration maxWait) {
    isRequested = true;
    if (current == null) {
      var run = new Run(new CountDownLatch(1), System.nanoTime() + maxWait.toNanos());
      threads.start(threadName, () -> work(run));
      current = run;
    }
    return current;
  }

  private void work(Run run) {
    try {
      while (takeRequest()) {
        action.run();
      }
    } catch (RuntimeException | Error e) {
      synchronized (this) {
        current = null;
      }
      throw e;
    } finally {
      run.ended().countDown();
    }
  }

  private synchronized boolean takeRequest() {
    Thread.interrupted(); // the previous run may have left the flag set
    if (!isRequested || threads.isStopped()) {
      current = null;
      return false;
    }
    isRequested = false;
    return true;
  }
}
