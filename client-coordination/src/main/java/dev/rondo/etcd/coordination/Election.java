package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.coordination.holder.FailureLog;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger log = LoggerFactory.getLogger(Election.class);
  private static final String OPERATION = "election";

  static final String CAMPAIGN_FAILED =
      "an attempt to become the leader has failed; this process campaigns again";
  static final String TASK_FAILED =
      "the leader's task has failed; this process resigns and campaigns again";

  private final Recipes recipes;
  private final String name;

  Election(Recipes recipes, String name) {
    this.recipes = recipes;
    this.name = name;
    var unused = role(""); // checks the name
  }

  private QueueRole role(String value) {
    return new QueueRole(
        OPERATION, name, 1, false, Bytes.utf8(Objects.requireNonNull(value, "value")));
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

  /**
   * Does the same as {@link #campaign}. Cancelling or completing the future withdraws the
   * candidate.
   */
  public CompletableFuture<Leadership> campaignAsync(String value, Duration timeout) {
    return attempt(value, timeout).future(Optional::orElseThrow, recipes.callbacks());
  }

  /** Campaigns without a time limit, and without the application's executor, which may be busy. */
  CompletableFuture<Leadership> campaignInTasks(String value) {
    return attempt(value, Contender.LONGEST).future(Optional::orElseThrow, recipes.tasks());
  }

  private Acquisition<Leadership> attempt(String value, Duration timeout) {
    return Contender.start(
        recipes,
        role(value),
        ContenderTimer.ofTimeout(recipes, timeout),
        key -> new Leadership(recipes, key));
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
    Objects.requireNonNull(task, "task");
    Loss loss = runTask(awaitElection(value, new ElectionBackoff(recipes.scheduler())), task);
    if (loss != null) {
      throw EtcdException.of(
          Code.GUARD_FAILED,
          WriteOutcome.NOT_APPLIED,
          OPERATION,
          "the leadership was lost before the task ended: " + loss.reason(),
          loss.thrown());
    }
  }

  /**
   * Does the same as {@link #lead}, but stands again when the leadership was lost, until the task
   * returns while this process leads.
   *
   * <p>If the task throws an error of etcd that may pass, such as the {@code
   * OutcomeUnknownException} of a write during a failover, this resigns, logs a warning, and stands
   * again after 0.1 to 5 seconds. These are the errors of the category {@code RETRY_LATER} and the
   * unknown outcomes of the category {@code UNKNOWN}, also as the cause of a {@link
   * CompletionException} or an {@link ExecutionException}. A {@link MisconfigurationException} is
   * never one of them. Whatever else the task throws while this process leads is logged and thrown.
   */
  public <E extends Exception> void leadRepeatedly(String value, LeaderTask<E> task) throws E {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(task, "task");
    ElectionBackoff backoff = new ElectionBackoff(recipes.scheduler());
    try {
      boolean isDone = false;
      while (!isDone) {
        isDone = serveTerm(awaitElection(value, backoff), task, backoff);
      }
    } catch (Exception | Error e) {
      // Logged too, because on an executor nobody may ever see the exception.
      if (!FailureLog.isOnlyStop(e)) {
        FailureLog.warn(
            log,
            "leadRepeatedly has failed, so this process is no longer a candidate."
                + " Fix the cause, and call leadRepeatedly again",
            e);
      }
      throw e;
    }
  }

  /**
   * Stands for election in the background until the result is closed, and runs {@code task}
   * whenever this process leads. This neither blocks nor needs etcd to be up. The task runs on a
   * daemon thread, and is interrupted when the leadership is lost. When the task ends, the
   * candidate resigns, and joins the end of the queue.
   *
   * <p>Each term has a session of its own, with the client's {@linkplain CoordinationClient#ttl
   * time to live}, unless the client {@linkplain CoordinationClient#with(Session) was given} one.
   *
   * @param value what others see of the leader, such as its address
   */
  public Campaign startCampaign(String value, LeaderTask<?> task) {
    return startCampaign(value, task, recipes.scheduler()::executeBlocking);
  }

  /**
   * Does the same as {@link #startCampaign(String, LeaderTask)} on a thread of {@code executor}.
   * The campaign occupies that thread until it ends, also while it does not lead.
   */
  public Campaign startCampaign(String value, LeaderTask<?> task, Executor executor) {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(task, "task");
    Objects.requireNonNull(executor, "executor");
    Campaign campaign = new Campaign(recipes, name, value, task);
    executor.execute(campaign::run);
    return campaign;
  }

  /** Returns whether the task has returned while this process led. */
  private <E extends Exception> boolean serveTerm(
      Leadership leadership, LeaderTask<E> task, ElectionBackoff backoff) throws E {
    long start = recipes.scheduler().nanoTime();
    Loss loss;
    try {
      loss = runTask(leadership, task);
    } catch (Exception e) {
      if (!mayPass(e) || unwrapped(e) instanceof MisconfigurationException) {
        throw e;
      }
      FailureLog.warn(log, TASK_FAILED, e);
      backoff.led(recipes.scheduler().since(start));
      backoff.await();
      return false;
    }
    warnIfFailed(loss, /* isClosed= */ false);
    if (loss != null) {
      leadership.logLoss();
    }
    return loss == null;
  }

  /** Logs what a task has thrown after a loss or a close, unless it only shows that. */
  static void warnIfFailed(@Nullable Loss loss, boolean isClosed) {
    Exception thrown = loss == null ? null : loss.thrown();
    if (thrown != null
        && !FailureLog.isOnlyStop(thrown)
        && !FailureLog.isOnly(Code.GUARD_FAILED, thrown)) {
      String when =
          isClosed
              ? "while its campaign was closing"
              : "after the leadership was lost; this process campaigns again";
      FailureLog.warn(log, "the leader's task has failed " + when, thrown);
    }
  }

  /**
   * The leadership has ended before its task.
   *
   * @param thrown by the task; null if it has returned
   */
  record Loss(String reason, @Nullable Exception thrown) {}

  /** Runs the task and resigns. Returns null if the leadership has outlived the task. */
  private static <E extends Exception> @Nullable Loss runTask(
      Leadership leadership, LeaderTask<E> task) throws E {
    Runnable onExit =
        () -> {
          var unused = leadership.abandon();
          leadership.resign();
        };
    try {
      return runTask(leadership, task, new CompletableFuture<>(), onExit);
    } finally {
      leadership.resign();
    }
  }

  /**
   * Runs the task without resigning, and treats any end of {@code term} as a loss.
   *
   * @param onExit abandons the leadership of a task that has called {@code System.exit}
   */
  static <E extends Exception> @Nullable Loss runTask(
      Leadership leadership, LeaderTask<E> task, CompletableFuture<Void> term, Runnable onExit)
      throws E {
    LeaderThread thread = new LeaderThread(leadership, onExit);
    var unused = leadership.loss().thenRun(thread::interrupt);
    unused = term.whenComplete((none, cancelled) -> thread.interrupt());
    try {
      task.run(leadership);
    } catch (Exception e) {
      if (!thread.end() && !isLoss(leadership, e)) {
        throw e;
      }
      return new Loss(leadership.lossReason(), e);
    } catch (Error e) {
      thread.end();
      throw e;
    }
    // The task may know before the interrupt.
    return thread.end() || leadership.isLost() ? new Loss(leadership.lossReason(), null) : null;
  }

  private static boolean mayPass(Exception thrown) {
    return unwrapped(thrown) instanceof EtcdException known
        && (known.code().category() == Code.Category.RETRY_LATER
            || (known.code().category() == Code.Category.UNKNOWN
                && known.code().outcome() == WriteOutcome.UNKNOWN));
  }

  private static boolean hasCode(Exception thrown, Code code) {
    return unwrapped(thrown) instanceof EtcdException known && known.code() == code;
  }

  private static @Nullable Throwable unwrapped(Exception thrown) {
    return thrown instanceof CompletionException || thrown instanceof ExecutionException
        ? thrown.getCause()
        : thrown;
  }

  /**
   * A refused write may be the first sign that the leadership is lost. But the task may have guards
   * of its own as well.
   */
  private static boolean isLoss(Leadership leadership, Exception thrown) {
    if (!hasCode(thrown, Code.GUARD_FAILED)) {
      return leadership.isLost();
    }
    try {
      return !leadership.confirm();
    } catch (EtcdException e) {
      var unused = leadership.abandon(); // nobody can tell, and the leadership ends in any case
      return true;
    }
  }

  private Leadership awaitElection(String value, ElectionBackoff backoff) {
    while (true) {
      if (Thread.currentThread().isInterrupted()) {
        throw EtcdException.of(
            Code.CANCELLED, WriteOutcome.NOT_APPLIED, OPERATION, "interrupted", null);
      }
      try {
        return campaign(value, Contender.LONGEST);
      } catch (EtcdException e) {
        if (mayPass(e)) {
          FailureLog.warn(log, CAMPAIGN_FAILED, e);
          backoff.await();
        } else if (e.code() != Code.LEASE_NOT_FOUND) { // else it takes a new session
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
   * Blocks until the current leader is known. The listener runs on the connection's executor. It
   * misses changes only where the listener of a {@link KeyCache} would: after a compaction, or if
   * it falls far behind.
   *
   * @return close it to stop
   */
  public CacheSubscription observe(Consumer<Optional<KeyValue>> listener) {
    Objects.requireNonNull(listener, "listener");
    KeyCache queue = recipes.kv().cache(queueKeys());
    queue.onChange(new LeaderObserver(role(""), listener));
    return queue::close;
  }

  private KeyRange queueKeys() {
    return KeyRange.prefix(name + "/");
  }

  @Override
  public String toString() {
    return "Election[name=" + name + "]";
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
}
