package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Timer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Timers that end early when their connection is closed. Its scheduler would drop them, and leave
 * callers waiting; that of the JDK would keep the classes of an undeployed application. Safe for
 * use by many threads.
 */
final class Delays implements AutoCloseable {
  private final ScheduledExecutorService scheduler;
  private final Set<CompletableFuture<Void>> running = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  private Delays(ScheduledExecutorService scheduler) {
    this.scheduler = scheduler;
  }

  static Delays of(Calls calls) {
    return calls.shared(Delays.class, () -> new Delays(calls.scheduler()));
  }

  /** Runs {@code task}, which must not block, after {@code delay} or at the close. */
  @SuppressWarnings("CollectionUndefinedEquality") // each future is equal to itself only
  void after(Duration delay, Runnable task) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    running.add(over);
    var unused = over.thenRun(() -> running.remove(over)).thenRun(task);
    if (isClosed
        || !Timer.unlessDone(over, Timer.nanos(delay), scheduler, () -> over.complete(null))) {
      over.complete(null);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    running.forEach(over -> over.complete(null));
  }
}
