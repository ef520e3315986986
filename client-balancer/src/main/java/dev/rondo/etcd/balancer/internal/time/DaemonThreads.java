package dev.rondo.etcd.balancer.internal.time;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Makes daemon threads that take no inheritable thread-local, class loader, group or priority from
 * the caller that happens to need them first.
 */
public final class DaemonThreads implements ThreadFactory {
  private final String name;
  private final @Nullable ClassLoader loader;
  private final AtomicInteger number = new AtomicInteger();

  /** Creates a factory whose threads have this name, a number, and this context class loader. */
  public DaemonThreads(String name, @Nullable ClassLoader loader) {
    this.name = name;
    this.loader = loader;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // restores the default
  public Thread newThread(Runnable task) {
    String numbered = name + "-" + number.incrementAndGet();
    Thread thread = new Thread(rootGroup(), task, numbered, 0, false);
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /** Any other group may limit the priority, or be interrupted or destroyed by its owner. */
  private static ThreadGroup rootGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    try {
      while (group.getParent() != null) {
        group = group.getParent();
      }
    } catch (SecurityException e) {
      // this is the highest group that a security manager allows
    }
    return group;
  }
}
