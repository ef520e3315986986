package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.threads.ConfigThreads;
import dev.rondo.etcd.spring.threads.IsolatedTask;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Runs changes of the environment one at a time, and not during a Spring Cloud refresh, which could
 * otherwise overwrite a new revision with an older one.
 *
 * <p>A refresh holds the monitor of the {@code ContextRefresher} from start to end, and may wait
 * indefinitely for a bean. Java cannot time out while it waits for a monitor, so another thread
 * waits for the monitor and then runs the change. If that thread is still waiting after two
 * seconds, the caller runs the change without the monitor. Should the refresh then restore an older
 * revision, the event that the refresh publishes next makes the starter install the newer revision
 * again.
 */
final class RefreshLock {
  private final Supplier<Object> refresher;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final IsolatedTask betweenRefreshes;

  RefreshLock(Supplier<Object> refresher, ConfigThreads threads) {
    this.refresher = refresher;
    this.betweenRefreshes =
        new IsolatedTask(threads, "rondo-config-change", () -> withMonitor(this::runWaiting));
  }

  /** Runs {@code change}, and waits until it has finished. A change may call this method again. */
  void runChange(Runnable change) {
    if (Thread.holdsLock(this) || isInRefresh()) {
      synchronized (this) {
        change.run();
      }
      return;
    }
    CompletableFuture<Void> done = CompletableFuture.runAsync(change, waiting::add);
    betweenRefreshes.run();
    runWaiting();
    try {
      done.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private synchronized void runWaiting() {
    for (Runnable change = waiting.poll(); change != null; change = waiting.poll()) {
      change.run();
    }
  }

  /** Returns whether the calling thread is performing a refresh. */
  boolean isInRefresh() {
    return Thread.holdsLock(refresher.get());
  }

  /** Runs {@code action} as a refresh, after any other refresh has finished. */
  void withMonitor(Runnable action) {
    synchronized (refresher.get()) {
      action.run();
    }
  }
}
