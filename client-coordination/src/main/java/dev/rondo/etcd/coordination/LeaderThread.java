package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.internal.runtime.TaskMonitor;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts and monitors the thread that runs a leader's task, until the task ends. A task that
 * ignores its interrupt could keep the leadership unnoticed, so this class monitors every
 * interrupted task and warns if it keeps running.
 *
 * <p>A task that has called {@code System.exit} never ends. The client gives up that task's
 * leadership only after one TTL, because shutdown hooks may still need the leadership. It does so
 * immediately if it has a reason to interrupt the task: the leadership is lost, or the campaign is
 * closed.
 */
final class LeaderThread {
  private static final Logger log = LoggerFactory.getLogger(Election.class);
  private static final int CHECKS_PER_TTL = 10;

  private final Thread thread = Thread.currentThread();
  private final Leadership leadership;
  private final Runnable onExit;
  private final CompletableFuture<Void> taskEnd = new CompletableFuture<>();
  private final Timer checks;
  private boolean isInterrupted; // whether interrupt() has done so; guarded by this
  private boolean isFollowed; // whether a TaskMonitor has been started; guarded by this
  private boolean hasCalledExit; // guarded by this

  /**
   * Starts to monitor the calling thread, which is about to run the task.
   *
   * @param onExit gives up the leadership after the task has called {@code System.exit}; may block
   */
  LeaderThread(Leadership leadership, Runnable onExit) {
    this.leadership = leadership;
    this.onExit = onExit;
    leadership.key().notifier().setTaskEnd(taskEnd);
    Duration interval = leadership.ttl().dividedBy(CHECKS_PER_TTL);
    this.checks = leadership.scheduler().every(interval, Runnable::run, this::check);
  }

  /** Interrupts the task's thread, unless the task has already ended. */
  synchronized void interrupt() {
    if (taskEnd.isDone()) {
      return;
    }
    isInterrupted = true;
    thread.interrupt();
    if (hasCalledExit) {
      giveUp();
    } else {
      follow();
    }
  }

  /**
   * Periodically checks whether the task has called {@code System.exit}, or has been interrupted by
   * code other than the client.
   */
  private void check() {
    if (TaskMonitor.hasCalledExit(thread)) {
      exitFound();
    } else if (thread.isInterrupted()) {
      follow();
    }
  }

  private synchronized void follow() {
    if (!taskEnd.isDone() && !isFollowed) {
      isFollowed = true;
      checks.cancel(); // the monitor also detects System.exit
      var unused =
          leadership.monitor(thread).follow(() -> !taskEnd.isDone()).thenRun(this::exitFound);
    }
  }

  private synchronized void exitFound() {
    hasCalledExit = true;
    checks.cancel();
    if (isInterrupted) {
      giveUp();
    } else {
      leadership.scheduler().after(leadership.ttl(), this::hooksTimedOut);
    }
  }

  private synchronized void hooksTimedOut() {
    if (!taskEnd.isDone()) {
      log.warn(
          "the leader's task in election {} called System.exit {} ago, but the JVM is still"
              + " running, so this process resigns. Look for a slow or blocked shutdown hook",
          leadership.key().role().name(),
          DurationText.of(leadership.ttl()));
      giveUp();
    }
  }

  private void giveUp() {
    if (taskEnd.complete(null)) {
      leadership.scheduler().executeBlocking(onExit);
    }
  }

  /**
   * Records that the task has ended, and returns whether this object interrupted it. If so, clears
   * the interrupt flag, because the interrupt was meant only for the task. Must be called on the
   * task's thread.
   */
  synchronized boolean end() {
    taskEnd.complete(null);
    checks.cancel();
    if (isInterrupted) {
      var unused = Thread.interrupted();
    }
    return isInterrupted;
  }
}
