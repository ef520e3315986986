package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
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

  private final Scheduler scheduler;

  Leadership(Recipes recipes, QueueKey key) {
    super(recipes, key);
    this.scheduler = recipes.scheduler();
  }

  /** Replaces the value that {@link Election#leader} returns. */
  public void proclaim(String value) {
    Objects.requireNonNull(value, "value");
    kv().with(call -> call.batching(false))
        .put(key().key(), Bytes.utf8(value), put -> put.lease(key().session().lease()));
  }

  /**
   * Waits for a thread that works for this leader, and that the caller has asked to end. In a
   * leader's task, use this in place of {@link Thread#join()}: it waits as {@link Campaign#close}
   * waits for the task. So it warns with the thread's stack after one time to live, and does not
   * wait for a thread that has called {@code System.exit}. An interrupt does not end the wait, and
   * is preserved.
   *
   * @return true if the thread has ended, false if it has called {@code System.exit}
   */
  public boolean join(Thread worker) {
    if (Objects.requireNonNull(worker, "worker").equals(Thread.currentThread())) {
      throw new IllegalArgumentException("worker must be another thread, was the calling one");
    }
    return monitor(worker).join();
  }

  /** Returns a monitor for a thread that has just been asked to end its work for this leader. */
  TaskMonitor monitor(Thread thread) {
    Duration ttl = key().session().ttl();
    return new TaskMonitor(
        scheduler,
        thread,
        ttl,
        stack ->
            log.warn(
                "the leader's task in {} was asked to end {} ago, and still runs. {} until it ends. Its thread is {}",
                key().role().name(),
                ttl,
                isHeld() ? "Nobody else can lead" : "It no longer leads, and does not stand again",
                stack));
  }
}
