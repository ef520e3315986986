package dev.rondo.etcd.spring.threads;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import org.jspecify.annotations.Nullable;

/** The current stack trace of a thread, as an exception that a logger can print. */
final class ThreadStack extends Exception {
  private static final long serialVersionUID = 1L;

  private ThreadStack(String message, StackTraceElement[] stack, @Nullable ThreadStack cause) {
    super(message, cause);
    setStackTrace(stack);
  }

  /** If the thread is waiting for a lock, the cause shows the thread that holds that lock. */
  static ThreadStack of(Thread thread) {
    return new ThreadStack(
        "the stuck thread " + thread.getName(), thread.getStackTrace(), ofLockOwner(thread));
  }

  @SuppressWarnings("deprecation") // Thread.threadId() needs Java 19
  private static @Nullable ThreadStack ofLockOwner(Thread waiting) {
    if (ModuleLayer.boot().findModule("java.management").isEmpty()) {
      return null;
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    ThreadInfo info = threads.getThreadInfo(waiting.getId());
    if (info == null || info.getLockOwnerId() <= 0) {
      return null;
    }
    ThreadInfo owner = threads.getThreadInfo(info.getLockOwnerId(), Integer.MAX_VALUE);
    return owner == null
        ? null
        : new ThreadStack(
            "the lock is held by thread " + owner.getThreadName(), owner.getStackTrace(), null);
  }
}
