package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.runtime.CloseWait;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.TaskMonitor;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies a holder that its lock is lost, and reports when the holder has stopped. The client
 * deletes the lock key only then, because the deletion lets the next holder start. Thread-safe.
 */
final class LossNotifier {
  private static final Logger log = LoggerFactory.getLogger(LossNotifier.class);

  /**
   * Limits the wait for a holder to stop, so that a stuck listener cannot block other processes.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration EXIT_CHECK_INTERVAL = Duration.ofMillis(100);

  private final TaskLoop tasks;
  private final Executor callbacks;
  private final Supplier<String> name;
  private final CompletableFuture<Void> loss = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final Queue<Registration> listeners = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Void> taskEnd = CompletableFuture.completedFuture(null);
  private volatile @Nullable Thread taskThread; // null unless the task is a leader's
  private volatile @Nullable Thread notifyingThread; // with a direct executor, listeners run here
  private volatile boolean isClosed;

  /**
   * Creates a notifier.
   *
   * @param tasks the coordination client's task loop
   * @param callbacks the application's executor, which runs the listeners
   * @param name describes the lock in log messages
   */
  LossNotifier(TaskLoop tasks, Executor callbacks, Supplier<String> name) {
    this.tasks = tasks;
    this.callbacks = callbacks;
    this.name = name;
  }

  /** Returns a future that completes in the task loop as soon as the lock is lost. */
  CompletableFuture<Void> loss() {
    return loss;
  }

  /** Adds a listener, which runs on the application's executor. */
  Subscription add(Runnable listener) {
    Registration registration = new Registration(listener);
    listeners.add(registration);
    if (isClosed) {
      registration.close();
    }
    var unused = loss.thenRunAsync(() -> registration.start(Runnable::run), callbacks);
    return registration;
  }

  /**
   * Registers a leader's task, so that after a loss the client waits for the task as well as for
   * the listeners. Must be called on the task's thread.
   *
   * @param end completes when the task has ended
   */
  void setTaskEnd(CompletableFuture<Void> end) {
    taskEnd = end.copy();
    taskThread = Thread.currentThread();
  }

  /** Like {@link #setTaskEnd}, for the stage of {@link Lock#withLockAsync}, which has no thread. */
  void setStageEnd(CompletableFuture<?> end) {
    taskEnd = end.handle((value, failure) -> null);
  }

  /**
   * Makes closing the client wait for {@code release}, the deletion of the lock key that follows
   * {@link #notifyLoss}.
   */
  void trackRelease(CompletableFuture<Void> release) {
    tasks.scheduler().closeWait().trackDelayed(release, STOP_TIMEOUT, this::atClientClose);
  }

  /**
   * Runs on the thread that closes the client. If that thread is running a listener or the leader's
   * task, this counts the listener or task as finished. Otherwise, the close and the release would
   * wait for each other.
   *
   * @return false if the close should not wait for the release, because the task loop is stuck in a
   *     listener that is closing the client or has called {@code System.exit}
   */
  private boolean atClientClose() {
    Thread closing = Thread.currentThread();
    finishListenersOn(closing::equals);
    if (closing.equals(taskThread)) {
      taskEnd.complete(null);
    }
    Thread notifying = notifyingThread;
    return notifying == null
        || !(notifying.equals(closing) || TaskMonitor.hasCalledExit(notifying));
  }

  private void finishListenersOn(Predicate<Thread> threads) {
    for (Registration listener : listeners) {
      Thread thread = listener.thread;
      if (thread != null && threads.test(thread)) {
        listener.finish();
      }
    }
  }

  /**
   * Notifies the holder of the loss, unless it has already been notified. Must be called in the
   * task loop.
   *
   * @return a future that completes in the task loop when the holder has stopped, or after {@link
   *     #STOP_TIMEOUT}
   */
  CompletableFuture<Void> notifyLoss() {
    notifyingThread = Thread.currentThread();
    boolean isNew = loss.complete(null);
    notifyingThread = null;
    if (isNew) {
      CompletableFuture<Void> finished = whenFinished();
      if (finished.isDone()) {
        stopped.complete(null);
      } else {
        var unused = finished.thenRunAsync(() -> stopped.complete(null), tasks);
        tasks.scheduler().afterOrAtClose(STOP_TIMEOUT, () -> tasks.execute(this::timeOut));
        checkForExit();
      }
    }
    return stopped;
  }

  /** Counts a listener as finished if it has called {@code System.exit}, which never returns. */
  private void checkForExit() {
    if (!stopped.isDone() && !tasks.scheduler().isClosed()) {
      finishListenersOn(TaskMonitor::hasCalledExit);
      tasks.after(EXIT_CHECK_INTERVAL, this::checkForExit);
    }
  }

  private CompletableFuture<Void> whenFinished() {
    return CompletableFuture.allOf(
        Stream.concat(Stream.of(taskEnd), listeners.stream().map(listener -> listener.finished))
            .toArray(CompletableFuture<?>[]::new));
  }

  private void timeOut() {
    if (!stopped.isDone() && !tasks.scheduler().isClosed()) {
      log.warn(
          "the {} was lost {} s ago, but {} has not finished; another process may take over"
              + " while this one is still working. Keep onLoss listeners short, and make the"
              + " work end promptly after a loss or an interrupt",
          name.get(),
          STOP_TIMEOUT.toSeconds(),
          taskEnd.isDone()
              ? "an onLoss listener"
              : taskThread == null ? "the work of withLockAsync" : "the leader's task");
    }
    stopped.complete(null);
  }

  /**
   * Blocks until the listeners of a lost lock have finished, for at most {@link #STOP_TIMEOUT}. The
   * client calls this before it closes a lock on its own initiative, because closing discards the
   * listeners that have not started.
   *
   * <p>The application's executor may be unable to start the listeners, because it is waiting for
   * the leader's task or is stuck in {@code System.exit}. So after half of the timeout, the
   * remaining listeners are started on the client's own threads.
   */
  void awaitListeners() {
    CloseWait wait = tasks.scheduler().closeWait();
    CompletableFuture<Void> finished = whenFinished();
    wait.await(finished, STOP_TIMEOUT.dividedBy(2));
    listeners.forEach(listener -> listener.start(tasks.scheduler()::executeBlocking));
    wait.await(finished, STOP_TIMEOUT.dividedBy(2));
  }

  /** Discards the listeners that have not started yet, and any listeners that are added later. */
  void close() {
    isClosed = true;
    listeners.forEach(Registration::close);
  }

  private final class Registration implements Subscription {
    private final AtomicReference<@Nullable Runnable> pending; // null once started or closed
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile @Nullable Thread thread; // null until the listener starts

    Registration(Runnable listener) {
      this.pending = new AtomicReference<>(listener);
    }

    void start(Executor executor) {
      Runnable listener = pending.getAndSet(null);
      if (listener != null) {
        executor.execute(() -> run(listener));
      }
    }

    private void run(Runnable listener) {
      thread = Thread.currentThread();
      try {
        listener.run();
      } catch (Throwable e) { // listeners in Kotlin may throw checked exceptions
        FailureLog.warn(
            log,
            "a lock's onLoss listener has thrown an exception, so the work that the lock protects"
                + " may not have stopped. Correct the listener",
            e);
      } finally {
        finish();
      }
    }

    @Override
    public void close() {
      if (pending.getAndSet(null) != null) {
        finish();
      }
    }

    private void finish() {
      listeners.remove(this);
      finished.complete(null);
    }

    @Override
    public String toString() {
      return "Subscription[lock loss, isPending=" + (pending.get() != null) + "]";
    }
  }
}
