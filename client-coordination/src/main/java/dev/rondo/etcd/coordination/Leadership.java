package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.time.TaskMonitor;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leadership in an {@link Election}: a lock with a value that others can read. Its {@link
 * #token} is larger than those of all earlier leaders. Closing it resigns.
 */
public final class Leadership extends HeldLock {
  private static final Logger log = LoggerFactory.getLogger(Election.class);

  Leadership(Recipes recipes, QueueKey key) {
    super(recipes, key);
  }

  /** Replaces the value that {@link Election#leader} returns. */
  public void proclaim(String value) {
    Objects.requireNonNull(value, "value");
    kv().with(call -> call.batching(false))
        .put(key().key(), Bytes.utf8(value), put -> put.lease(key().session().lease()));
  }

  /**
   * Asks a thread that works for this leader to end, and waits for it as {@link Campaign#close}
   * waits for the task. So it warns with the thread's stack after one time to live, and does not
   * wait for a thread that has called {@code System.exit}. An interrupt does not end the wait, and
   * is preserved.
   *
   * @param stop asks the thread to end, such as {@code worker::interrupt}
   * @return true if the thread has ended, false if it has called {@code System.exit}
   */
  public boolean stopAndJoin(Thread worker, Runnable stop) {
    Objects.requireNonNull(stop, "stop");
    if (Objects.requireNonNull(worker, "worker").equals(Thread.currentThread())) {
      throw new IllegalArgumentException("worker must not be the calling thread");
    }
    stop.run();
    return monitor(worker).join();
  }

  /** Lets the listeners finish if this leadership is lost. Precedes each close by the client. */
  void awaitLossListeners() {
    if (isLost()) {
      key().notifier().awaitListeners();
    }
  }

  /** Closes this leadership on behalf of its task. */
  void resign() {
    awaitLossListeners();
    close();
  }

  Duration ttl() {
    return key().session().ttl();
  }

  /** Logs the loss of a candidate that stands again, which it cannot once its client is closed. */
  void logLoss() {
    if (!scheduler().isClosed() && !key().session().hasEndedWithClient()) {
      log.info(
          "this process has lost its leadership in election {}, and campaigns again: {}",
          key().role().name(),
          lossReason());
    }
  }

  /** Returns a monitor for a thread that has just been asked to end its work for this leader. */
  TaskMonitor monitor(Thread thread) {
    return new TaskMonitor(
        scheduler(),
        thread,
        ttl(),
        stack ->
            log.warn(
                "the leader's task in election {} was asked to end {} ago, but is still running."
                    + " {} until the task ends. Check where the task is blocked; its thread is {}",
                key().role().name(),
                DurationText.of(ttl()),
                isHeld()
                    ? "Nobody else can lead"
                    : "This process is no longer the leader, and cannot rejoin the election",
                stack));
  }
}
