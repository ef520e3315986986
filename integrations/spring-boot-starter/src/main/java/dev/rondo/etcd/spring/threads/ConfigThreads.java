package dev.rondo.etcd.spring.threads;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads that apply one application's configuration changes, and interrupts those
 * threads when the application shuts down. Thread-safe.
 */
public final class ConfigThreads {
  private final ThreadGroup group = groupWithNormalPriority();
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private final StallMonitor stalls = new StallMonitor(task -> create("rondo-config-timer", task));
  private volatile boolean isStopped; // needed because application code may swallow the interrupt

  private static ThreadGroup groupWithNormalPriority() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getMaxPriority() < Thread.NORM_PRIORITY && group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }

  /** Starts a thread that runs {@code task}, unless {@link #stop} has been called by then. */
  public Thread start(String name, Runnable task) {
    Thread thread = create(name, () -> runUnlessStopped(task));
    thread.start();
    return thread;
  }

  /**
   * Creates a daemon thread with the application's class loader. The thread inherits neither a
   * priority nor thread-local values.
   */
  @SuppressWarnings("ThreadPriorityCheck") // sets the default priority
  private Thread create(String name, Runnable task) {
    Thread thread = new Thread(group, task, name, 0, false);
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(loader);
    return thread;
  }

  private void runUnlessStopped(Runnable task) {
    running.add(Thread.currentThread());
    try {
      if (!isStopped) {
        task.run();
      }
    } finally {
      running.remove(Thread.currentThread());
    }
  }

  public StallMonitor stalls() {
    return stalls;
  }

  public boolean isStopped() {
    return isStopped;
  }

  /**
   * Interrupts the threads without waiting for them. The calling thread is not interrupted, because
   * a listener may be closing the application context.
   */
  public void stop() {
    isStopped = true;
    stalls.stop();
    for (Thread thread : running) {
      if (!thread.equals(Thread.currentThread())) {
        thread.interrupt();
      }
    }
  }
}
