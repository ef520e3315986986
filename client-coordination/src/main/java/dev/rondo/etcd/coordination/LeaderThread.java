package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.time.TaskMonitor;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs a leader's task, until the task ends. A task that should end and does not
 * would keep the leadership unnoticed, so this class monitors every task that was interrupted.
 *
 * <p>A task that has called {@code System.exit} never ends. The client gives up its leadership one
 * TTL later, because the shutdown hooks may still need it, or as soon as the client has a reason to
 * interrupt the task: a loss, or the close of its campaign.
 */
final class LeaderThread {
  private static final Logger log = LoggerFactory.getLogger(Election.class);
  private static final int CHECKS_PER_TTL = 10;

  private final Thread thread = Thread.currentThread();
  private final Leadership leadership;
  private final Runnable onExit;
  private final CompletableFuture<Void> taskEnd = new CompletableFuture<>();
  private final Timer checks;
  private boolean isInterrupted; // by this object; guarded by this
  private boolean isFollowed; // guarded by this
  private boolean hasCalledExit; // guarded by this

  /**
   * Takes the calling thread.
   *
   * @param onExit gives up the leadership after {@code System.exit}; may block
   */
  LeaderThread(Leadership leadership, Runnable onExit) {
    this.leadership = leadership;
    this.onExit = onExit;
    leadership.key().notifier().setTaskEnd(taskEnd);
    Duration interval = leadership.ttl().dividedBy(CHECKS_PER_TTL);
    this.checks = leadership.scheduler().every(interval, Runnable::run, this::check);
  }

  /** Interrupts the thread, but not after the task has ended. */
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

  /** Looks for an interrupt or an exit that has not come from the client. */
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
      checks.cancel(); // the monitor finds an exit too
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

  /** Returns whether the thread was interrupted by this object, and takes that back. */
  synchronized boolean end() {
    taskEnd.complete(null);
    checks.cancel();
    if (isInterrupted) {
      var unused = Thread.interrupted();
    }
    return isInterrupted;
  }
}
