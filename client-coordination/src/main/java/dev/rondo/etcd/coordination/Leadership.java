package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.internal.runtime.TaskMonitor;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leadership that this process has won in an {@link Election}. Close it to resign. Thread-safe.
 *
 * <p>A leadership is a {@link HeldLock} with a value that other processes can read, so it can be
 * lost in the same ways as a lock. Its {@linkplain #token fencing token} is larger than the token
 * of every earlier leader.
 */
public final class Leadership extends HeldLock {
  private static final Logger log = LoggerFactory.getLogger(Election.class);

  Leadership(Recipes recipes, QueueKey key) {
    super(recipes, key);
  }

  /**
   * Replaces the leader's value, which other processes see through {@link Election#leader} and
   * {@link Election#observe}. Fails with {@code GUARD_FAILED} if this process is no longer the
   * leader.
   */
  public void proclaim(String value) {
    Objects.requireNonNull(value, "value");
    kv().with(call -> call.batching(false).queueUpdate(true))
        .put(key().key(), Bytes.utf8(value), put -> put.lease(key().session().lease()));
  }

  /**
   * Stops a worker thread that the leader's task has started, and waits for that thread to end.
   * Unlike {@link Thread#join}, this method does not wait forever for a worker that has called
   * {@code System.exit}.
   *
   * <p>If the worker is still running after one TTL (time to live), the client logs a warning with
   * the worker's stack trace, and continues to wait. Interrupting the calling thread does not end
   * the wait, and the interrupt flag stays set.
   *
   * @param worker the thread to wait for; must not be the calling thread
   * @param stop asks the worker to end, for example {@code worker::interrupt}
   * @return true if the worker has ended, and false if it has called {@code System.exit}
   */
  public boolean stopAndJoin(Thread worker, Runnable stop) {
    Objects.requireNonNull(stop, "stop");
    if (Objects.requireNonNull(worker, "worker").equals(Thread.currentThread())) {
      throw new IllegalArgumentException(
          "worker must not be the calling thread, because stopAndJoin waits for that thread to"
              + " end");
    }
    stop.run();
    return monitor(worker).join();
  }

  /**
   * If this leadership is lost, waits for its loss listeners. The client calls this before it
   * closes a leadership, because closing discards the listeners that have not started.
   */
  void awaitLossListeners() {
    if (isLost()) {
      key().notifier().awaitListeners();
    }
  }

  /**
   * Closes this leadership on behalf of its task, after waiting for the loss listeners if it was
   * lost.
   */
  void resign() {
    awaitLossListeners();
    close();
  }

  Duration ttl() {
    return key().session().ttl();
  }

  /**
   * Logs that the leadership was lost and that the process rejoins the election. Logs nothing if
   * the client is closed, because the process cannot rejoin then.
   */
  void logLoss() {
    if (!scheduler().isClosed() && !key().session().hasEndedWithClient()) {
      log.info(
          "this process has lost its leadership in election {}, and campaigns again: {}",
          key().role().name(),
          lossReason());
    }
  }

  /**
   * Returns a monitor that warns if {@code thread}, which has just been asked to stop working for
   * this leader, is still running after one TTL.
   */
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
