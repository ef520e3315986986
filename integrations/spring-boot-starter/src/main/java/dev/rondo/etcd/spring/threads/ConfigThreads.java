package dev.rondo.etcd.spring.threads;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads that apply one application's configuration changes, and interrupts those
 * threads when the application shuts down. Thread-safe.
 */
public final class ConfigThreads {
  private static final String IDLE = "rondo-config-idle";

  private final ThreadGroup group = groupWithNormalPriority();
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private final StallMonitor stalls = new StallMonitor(task -> create("rondo-config-timer", task));
  private final ExecutorService pool =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> create(IDLE, task),
          new ThreadPoolExecutor.DiscardPolicy());

  /** Needed in addition to the interrupts, which application code may swallow. */
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private static ThreadGroup groupWithNormalPriority() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getMaxPriority() < Thread.NORM_PRIORITY && group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }

  /** Runs {@code task} on a thread of its own, unless {@link #stop} has been called by then. */
  public void start(String name, Runnable task) {
    pool.execute(() -> runUnlessStopped(name, task));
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

  private void runUnlessStopped(String name, Runnable task) {
    Thread thread = Thread.currentThread();
    thread.setName(name);
    running.add(thread);
    try {
      if (!isStopped()) {
        task.run();
      }
    } finally {
      running.remove(thread);
      thread.setName(IDLE);
    }
  }

  public StallMonitor stalls() {
    return stalls;
  }

  public boolean isStopped() {
    return stopped.isDone();
  }

  /** Waits until {@code event} has completed or {@link #stop} has been called. */
  public void awaitUnlessStopped(CompletableFuture<?> event) {
    CompletableFuture.anyOf(event, stopped).join();
  }

  /**
   * Interrupts the threads without waiting for them. The calling thread is not interrupted, because
   * a listener may be closing the application context.
   */
  public void stop() {
    stopped.complete(null);
    stalls.stop();
    pool.shutdown();
    for (Thread thread : running) {
      if (!thread.equals(Thread.currentThread())) {
        thread.interrupt();
      }
    }
  }
}
