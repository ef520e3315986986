package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.threads.ConfigThreads;
import dev.rondo.etcd.spring.threads.IsolatedTask;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs changes of the environment one at a time, and not during a Spring Cloud refresh, which could
 * otherwise overwrite a new revision with an older one.
 *
 * <p>A refresh holds the monitor of the {@code ContextRefresher} from start to end, and may wait
 * indefinitely for a bean. Java cannot time out while it waits for a monitor, so another thread
 * waits for the monitor and then runs the change. If that thread is still waiting after two
 * seconds, the caller runs the change without the monitor. That is safe except while the refresh is
 * <em>reloading</em>: after it has read the imported sources, and before it has written them back
 * to the environment.
 */
final class RefreshLock {
  private final Supplier<Object> refresher;
  private final ConfigThreads threads;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final IsolatedTask betweenRefreshes;
  private volatile @Nullable Reload reload; // written only by the holder of the refresher's monitor
  private volatile boolean isHeldByStarter;

  private record Reload(Thread thread, CompletableFuture<Void> ended) {}

  RefreshLock(Supplier<Object> refresher, ConfigThreads threads) {
    this.refresher = refresher;
    this.threads = threads;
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
    betweenRefreshes.run(isHeldByStarter ? Duration.ZERO : IsolatedTask.MAX_WAIT);
    while (!done.isDone()) {
      Reload obstacle = runWaitingUnlessReloading();
      if (obstacle != null) {
        threads
            .stalls()
            .watch(
                "Spring Cloud's reload of the environment",
                obstacle.thread(),
                () -> threads.awaitUnlessStopped(obstacle.ended()));
      }
    }
    try {
      done.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the reload that keeps the changes from running, or null if they have run. */
  private synchronized @Nullable Reload runWaitingUnlessReloading() {
    // After the stop, no thread is left to notice that a reload has failed.
    Reload current = threads.isStopped() ? null : reload;
    if (current == null) {
      runWaiting();
    }
    return current;
  }

  /** Records that the calling thread's refresh is about to read the imported sources. */
  synchronized void beginReload() {
    if (isInRefresh() && reload == null) {
      reload = new Reload(Thread.currentThread(), new CompletableFuture<>());
    }
  }

  /** Records that the calling thread's refresh is no longer going to write to the environment. */
  void endReload() {
    Reload current = reload;
    if (current != null && isInRefresh()) {
      reload = null;
      current.ended().complete(null);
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
    if (isInRefresh()) {
      action.run();
      return;
    }
    synchronized (refresher.get()) {
      endReload(); // a refresh that has failed has not reported the end of its reload
      isHeldByStarter = true;
      try {
        action.run();
      } finally {
        isHeldByStarter = false;
      }
    }
  }
}
