package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.internal.time.TaskMonitor;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs a leader's task, until that ends. A task that should end and does not would
 * keep the leadership in silence, so it is followed from then on.
 */
final class LeaderThread {
  private static final Logger log = LoggerFactory.getLogger(Election.class);
  private static final int CHECKS_PER_TTL = 10;

  private final Thread thread = Thread.currentThread();
  private final Leadership leadership;
  private final Runnable onExit;
  private final Timer checks;
  private boolean isInterrupted; // by this object; guarded by this
  private boolean isFollowed; // guarded by this
  private volatile boolean hasEnded;

  /** Takes the calling thread. {@code onExit} resigns if that has called {@code System.exit}. */
  LeaderThread(Leadership leadership, Runnable onExit) {
    this.leadership = leadership;
    this.onExit = onExit;
    Duration interval = leadership.ttl().dividedBy(CHECKS_PER_TTL);
    this.checks = leadership.scheduler().every(interval, Runnable::run, this::check);
  }

  /** Interrupts the thread, but not after the task has ended. */
  synchronized void interrupt() {
    if (!hasEnded) {
      isInterrupted = true;
      thread.interrupt();
      follow();
    }
  }

  /** Looks for an end that the application has asked for without the client. */
  private void check() {
    if (thread.isInterrupted()) {
      follow();
    } else if (TaskMonitor.hasCalledExit(thread)) {
      // The shutdown hooks may still need the leadership.
      leadership.scheduler().after(leadership.ttl(), this::giveUp);
    }
  }

  private void giveUp() {
    if (follow()) {
      log.warn(
          "the leader's task in {} has called System.exit {} ago, and a shutdown hook still keeps"
              + " the JVM alive. This process resigns",
          leadership.key().role().name(),
          leadership.ttl());
    }
  }

  /** Returns whether this call has begun to follow the task. */
  private synchronized boolean follow() {
    if (hasEnded || isFollowed) {
      return false;
    }
    isFollowed = true;
    checks.cancel();
    var unused = leadership.monitor(thread).follow(() -> !hasEnded).thenRun(onExit);
    return true;
  }

  /** Returns whether the thread was interrupted by this object, and takes that back. */
  synchronized boolean end() {
    hasEnded = true;
    checks.cancel();
    if (isInterrupted) {
      var unused = Thread.interrupted();
    }
    return isInterrupted;
  }
}
