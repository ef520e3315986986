package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Elects one leader among processes. Safe for use by many threads.
 *
 * <pre>{@code
 * coordination
 *     .election("scheduler")
 *     .leadRepeatedly("10.0.0.7:8080", leadership -> runSchedulerUntilInterrupted(leadership.kv()));
 * }</pre>
 *
 * <p>Candidates lead in the order in which they came. The keys are those of Go's {@code
 * concurrency} package and of {@code etcdctl elect}.
 */
public final class Election {
  private static final String OPERATION = "election";

  private final Recipes recipes;
  private final String name;

  Election(Recipes recipes, String name) {
    this.recipes = recipes;
    this.name = name;
    var unused = role(""); // checks the name
  }

  private QueueRole role(String value) {
    return new QueueRole(OPERATION, name, 1, false, Bytes.utf8(value));
  }

  /**
   * Waits until this candidate leads.
   *
   * @param value what others see of the leader, such as its address
   * @throws EtcdException as {@link Lock#acquire} does
   */
  public Leadership campaign(String value, Duration timeout) {
    return attempt(value, timeout).await().orElseThrow();
  }

  /** Does the same as {@link #campaign}. Cancelling the future withdraws the candidate. */
  public CompletableFuture<Leadership> campaignAsync(String value, Duration timeout) {
    return attempt(value, timeout).future(Optional::orElseThrow, recipes.callbacks());
  }

  private Acquisition<Leadership> attempt(String value, Duration timeout) {
    return Contender.start(
        recipes, role(value), timeout, true, key -> new Leadership(recipes, key));
  }

  /**
   * Runs {@code task} on this thread while this process leads: waits until it does, for however
   * long that takes, and resigns when the task ends. If the leadership is lost before, the thread
   * is interrupted.
   *
   * @throws EtcdException with code {@code GUARD_FAILED} if the leadership was lost before the task
   *     returned, or {@code CANCELLED} if the thread is interrupted while it waits
   */
  public <E extends Exception> void lead(String value, LeaderTask<E> task) throws E {
    if (!runTask(value, task)) {
      throw EtcdException.of(
          Code.GUARD_FAILED,
          WriteOutcome.NOT_APPLIED,
          OPERATION,
          "the leadership was lost before the task ended",
          null);
    }
  }

  /**
   * Does the same as {@link #lead}, but stands again when the leadership was lost, until the task
   * returns while this process leads, or throws an exception then.
   */
  public <E extends Exception> void leadRepeatedly(String value, LeaderTask<E> task) throws E {
    boolean isDone = false;
    while (!isDone) {
      isDone = runTask(value, task);
    }
  }

  /**
   * Returns whether the leadership outlived the task. Otherwise it does not matter how that ended.
   */
  private <E extends Exception> boolean runTask(String value, LeaderTask<E> task) throws E {
    try (Leadership leadership = awaitElection(value)) {
      LeaderThread thread = new LeaderThread();
      var unused = leadership.loss().thenRun(thread::interrupt);
      try {
        task.run(leadership);
      } catch (Exception e) {
        if (!thread.end() && !isLoss(leadership, e)) {
          throw e;
        }
        return false;
      }
      return !thread.end() && !leadership.isLost(); // the task may know before the interrupt
    }
  }

  /**
   * A refused write may be the first sign that the leadership is lost. But the task may have guards
   * of its own as well.
   */
  private static boolean isLoss(Leadership leadership, Exception thrown) {
    if (!(thrown instanceof EtcdException known && known.code() == Code.GUARD_FAILED)) {
      return leadership.isLost();
    }
    try {
      return !leadership.confirm();
    } catch (EtcdException e) {
      return true; // nobody can tell, and the leadership ends now in any case
    }
  }

  private Leadership awaitElection(String value) {
    while (true) {
      try {
        return campaign(value, Contender.LONGEST);
      } catch (EtcdException e) {
        if (e.code().category() == Code.Category.RETRY_LATER) {
          // Calls that do not wait for an endpoint fail at once. An interrupt ends the next
          // campaign.
          LockSupport.parkNanos(Contender.SESSION_RETRY_DELAY.toNanos());
        } else if (e.code() != Code.LEASE_NOT_FOUND) {
          throw e;
        }
      }
    }
  }

  /** Returns the leader's key and value; empty if nobody leads. */
  public Optional<KeyValue> leader() {
    return role("").queue(recipes.kv().get(queueKeys()).kvs()).stream().findFirst();
  }

  /**
   * Calls {@code listener} with the current leader's key and value, and again after each change.
   * Blocks until the current leader is known. The listener runs on the connection's executor.
   *
   * @return close it to stop
   */
  public CacheSubscription observe(Consumer<Optional<KeyValue>> listener) {
    KeyCache queue = recipes.kv().cache(queueKeys());
    queue.onChange(new LeaderObserver(role(""), queue, listener));
    return queue::close;
  }

  private KeyRange queueKeys() {
    return KeyRange.prefix(name + "/");
  }

  /**
   * What a leader does. It should end soon after its thread was interrupted.
   *
   * @param <E> what it may throw
   */
  @FunctionalInterface
  public interface LeaderTask<E extends Exception> {
    /**
     * Runs while this process leads.
     *
     * @param leadership for guarded writes: {@link HeldLock#kv}
     */
    void run(Leadership leadership) throws E;
  }

  /** Interrupts the thread of a task, but not after the task has ended. */
  private static final class LeaderThread {
    private final Thread thread = Thread.currentThread();
    private boolean isInterrupted;
    private boolean hasEnded;

    synchronized void interrupt() {
      if (!hasEnded) {
        isInterrupted = true;
        thread.interrupt();
      }
    }

    /** Returns whether the thread was interrupted by this object, and takes that back. */
    synchronized boolean end() {
      hasEnded = true;
      if (isInterrupted) {
        var unused = Thread.interrupted();
      }
      return isInterrupted;
    }
  }
}
