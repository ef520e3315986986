package dev.rondo.etcd.balancer.internal.runtime;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Creates daemon threads that inherit nothing from the thread that happens to trigger their
 * creation: no inheritable thread-local values, context class loader, thread group or priority.
 */
public final class DaemonThreads implements ThreadFactory {
  private final String name;
  private final @Nullable ClassLoader loader;
  private final AtomicInteger number = new AtomicInteger();

  /**
   * Creates a factory whose threads are named {@code name} followed by a number, and have {@code
   * loader} as their context class loader.
   */
  public DaemonThreads(String name, @Nullable ClassLoader loader) {
    this.name = name;
    this.loader = loader;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // only resets an inherited priority
  public Thread newThread(Runnable task) {
    String numbered = name + "-" + number.incrementAndGet();
    Thread thread = new Thread(rootGroup(), task, numbered, 0, false);
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /**
   * Returns the root thread group. Any other group may cap the priority of its threads, or be
   * interrupted or destroyed by the code that owns it.
   */
  private static ThreadGroup rootGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    try {
      while (group.getParent() != null) {
        group = group.getParent();
      }
    } catch (SecurityException e) {
      // A security manager denies access to the parent, so use the highest accessible group.
    }
    return group;
  }
}
