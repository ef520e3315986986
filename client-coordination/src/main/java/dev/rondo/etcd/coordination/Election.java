package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.kv.cache.CacheSubscription;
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
 * A leader election, which chooses one of several processes to do a job. Get an instance from
 * {@link CoordinationClient#election}. Immutable and thread-safe.
 *
 * <pre>{@code
 * coordination
 *     .election("locks/scheduler")
 *     .leadRepeatedly("10.0.0.7:8080", leadership -> runSchedulerUntilInterrupted(leadership.kv()));
 * }</pre>
 *
 * <p>There are four ways to become a candidate:
 *
 * <ul>
 *   <li>{@link #startCampaign(String, LeaderTask) startCampaign} runs a task on a background thread
 *       each time this process becomes the leader.
 *   <li>{@link #leadRepeatedly} runs a task on the calling thread, and rejoins the election if the
 *       leadership is lost.
 *   <li>{@link #lead} runs a task once on the calling thread.
 *   <li>{@link #campaign} only waits for the leadership, and leaves the rest to you.
 * </ul>
 *
 * <p>Candidates become the leader in the order in which they joined. A {@link Leadership} is a kind
 * of lock, so it can be lost while the leader is still working; see {@link HeldLock}. The keys are
 * compatible with {@code etcdctl elect} and with the {@code concurrency} package of etcd's Go
 * client.
 */
public final class Election {
  private static final Logger log = LoggerFactory.getLogger(Election.class);
  static final String OPERATION = "election";

  static final String CAMPAIGN_FAILED =
      "an attempt to become the leader has failed; this process campaigns again. No action is"
          + " needed unless the exception reports a lasting problem, such as a missing permission";
  static final String TASK_FAILED =
      "the leader's task has failed; this process resigns and campaigns again. Correct the task,"
          + " unless an etcd outage or failover caused the exception";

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
   * Joins the election, and blocks until this process is the leader. Close the result to resign.
   *
   * @param value identifies the leader to other processes, for example by its address
   * @param timeout how long to wait in total, including the requests to etcd
   * @throws EtcdException in the same cases as {@link Lock#acquire}
   */
  public Leadership campaign(String value, Duration timeout) {
    return attempt(value, timeout).await().orElseThrow();
  }

  /**
   * Joins the election like {@link #campaign}, but without blocking. If you cancel the future or
   * complete it yourself, the candidate is withdrawn.
   */
  public CompletableFuture<Leadership> campaignAsync(String value, Duration timeout) {
    return attempt(value, timeout).future(Optional::orElseThrow, recipes.callbacks());
  }

  /**
   * Joins the election without a time limit. The future completes in the task loop, so that a busy
   * application executor cannot delay it.
   */
  CompletableFuture<Leadership> campaignInTasks(String value) {
    return attempt(value, Contender.MAX_TIMEOUT).future(Optional::orElseThrow, recipes.tasks());
  }

  private Acquisition<Leadership> attempt(String value, Duration timeout) {
    return Contender.start(
        recipes,
        role(value),
        ContenderTimer.ofTimeout(recipes, timeout),
        key -> new Leadership(recipes, key));
  }

  /**
   * Waits without a time limit until this process is the leader, runs {@code task} once on the
   * calling thread, and resigns when the task ends. If the leadership is lost while the task is
   * running, the client interrupts the thread. Once the task has ended, this method then fails with
   * {@code GUARD_FAILED}. If the task threw an exception, such as an {@code InterruptedException},
   * that exception is the cause.
   *
   * @param value identifies the leader to other processes, for example by its address
   * @throws EtcdException with code {@code GUARD_FAILED} if the leadership was lost before the task
   *     returned, or {@code CANCELLED} if the thread is interrupted while it waits to become the
   *     leader. The outcome of {@code GUARD_FAILED} is {@link WriteOutcome#UNKNOWN} here, because
   *     the task may have written before the loss.
   */
  public <E extends Exception> void lead(String value, LeaderTask<E> task) throws E {
    Objects.requireNonNull(task, "task");
    Loss loss = runTask(awaitElection(value, new ElectionBackoff(recipes.scheduler())), task);
    if (loss != null) {
      throw EtcdException.of(
          Code.GUARD_FAILED,
          WriteOutcome.UNKNOWN,
          OPERATION,
          "the leadership was lost before the task ended: "
              + loss.reason()
              + ". The task's work is not rolled back; call lead again to rejoin the election",
          loss.thrown());
    }
  }

  /**
   * Runs {@code task} on the calling thread like {@link #lead}, but rejoins the election each time
   * the leadership is lost, and then runs the task again. If the task finishes normally without
   * having lost the leadership, this method resigns and returns.
   *
   * <p>If the task throws a transient etcd error, such as the {@code OutcomeUnknownException} of a
   * write during a failover, this method resigns, logs a warning, and rejoins the election after a
   * backoff of 0.1 to 5 seconds. The client also recognizes the error if the task throws it wrapped
   * in a {@link CompletionException} or an {@link ExecutionException}. The error's {@link Code}
   * decides whether it counts as transient here:
   *
   * <ul>
   *   <li>All codes in the category {@link Code.Category#RETRY_LATER} count, including timeouts.
   *   <li>The codes {@code UNKNOWN}, {@code ABORTED}, {@code MALFORMED_RESPONSE}, {@code SLOT_LOST}
   *       and {@code RESULT_LOST} also count.
   *   <li>A {@link MisconfigurationException} never counts, whatever its code.
   * </ul>
   *
   * <p>A write that failed with such an error may have been applied, so the task must be safe to
   * run again after that write.
   *
   * <p>If the task throws anything else while this process is the leader, this method resigns, logs
   * the exception and rethrows it. An exception that only reports an interrupt, a cancellation or a
   * closed client is not logged.
   *
   * @param value identifies the leader to other processes, for example by its address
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
      // Log the exception as well as throwing it, because it could go unnoticed if this method runs
      // on an executor.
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
   * Takes part in the election in the background until you close the returned campaign, and runs
   * {@code task} each time this process becomes the leader. This method does not block, and works
   * even while etcd is unreachable.
   *
   * <p>The task runs on a daemon thread, and is interrupted if the leadership is lost. When the
   * task ends, the process resigns and rejoins the election at the end of the queue. The task
   * therefore has to keep running for as long as the process should remain the leader.
   *
   * <p>Each time the process joins the election, the campaign opens a new session with the client's
   * {@linkplain CoordinationClient#ttl TTL}, unless you have supplied a session with {@link
   * CoordinationClient#with(Session)}.
   *
   * @param value identifies the leader to other processes, for example by its address
   */
  public Campaign startCampaign(String value, LeaderTask<?> task) {
    return startCampaign(value, task, recipes.scheduler()::executeBlocking);
  }

  /**
   * Starts a campaign like {@link #startCampaign(String, LeaderTask)}, but runs it on a thread of
   * {@code executor}. The campaign occupies that thread until the campaign ends, even while this
   * process is not the leader.
   */
  public Campaign startCampaign(String value, LeaderTask<?> task, Executor executor) {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(task, "task");
    Objects.requireNonNull(executor, "executor");
    Campaign campaign = new Campaign(recipes, name, value, task);
    executor.execute(campaign::run);
    return campaign;
  }

  /**
   * Runs the task for one term of {@link #leadRepeatedly}, and resigns. Returns true if the task
   * returned while this process was still the leader, and false if the process should rejoin the
   * election.
   */
  private <E extends Exception> boolean serveTerm(
      Leadership leadership, LeaderTask<E> task, ElectionBackoff backoff) throws E {
    long start = recipes.scheduler().nanoTime();
    Loss loss;
    try {
      loss = runTask(leadership, task);
    } catch (Exception e) {
      if (!isTransient(e) || unwrapped(e) instanceof MisconfigurationException) {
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

  /**
   * Logs an exception that the task threw after the leadership was lost or the campaign was closed.
   * Skips exceptions that are merely the expected result of that, such as an interrupt or {@code
   * GUARD_FAILED}.
   */
  static void warnIfFailed(@Nullable Loss loss, boolean isClosed) {
    Exception thrown = loss == null ? null : loss.thrown();
    if (thrown != null
        && !FailureLog.isOnlyStop(thrown)
        && !FailureLog.isOnly(Code.GUARD_FAILED, thrown)) {
      String when =
          isClosed
              ? "while its campaign was closing; the campaign closes regardless. Check how the task"
                  + " cleans up after an interrupt"
              : "after the leadership was lost; this process campaigns again. Check how the task"
                  + " cleans up after an interrupt";
      FailureLog.warn(log, "the leader's task has failed " + when, thrown);
    }
  }

  /**
   * Reports that the leadership ended before the task did.
   *
   * @param thrown the task's exception, or null if the task returned normally
   */
  record Loss(String reason, @Nullable Exception thrown) {}

  /**
   * Runs the task, and then resigns. Returns null if the task returned while this process was still
   * the leader.
   */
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
   * Runs the task without resigning afterwards. Returns null if the task returned while this
   * process was still the leader.
   *
   * @param term completing or cancelling this future interrupts the task, and is reported as a
   *     {@link Loss}
   * @param onExit gives up the leadership if the task calls {@code System.exit}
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
    // The task may have noticed the loss and returned before the client interrupted it.
    return thread.end() || leadership.isLost() ? new Loss(leadership.lossReason(), null) : null;
  }

  private static boolean isTransient(Exception thrown) {
    return unwrapped(thrown) instanceof EtcdException known
        && (known.code().category() == Code.Category.RETRY_LATER
            || (known.code().category() == Code.Category.UNKNOWN
                && known.code().outcome() == WriteOutcome.UNKNOWN));
  }

  private static boolean hasCode(Exception thrown, Code code) {
    return unwrapped(thrown) instanceof EtcdException known && known.code() == code;
  }

  /** Unwraps what the task got from a future, with either {@code get} or {@code join}. */
  private static @Nullable Throwable unwrapped(Exception thrown) {
    return thrown instanceof ExecutionException
        ? thrown.getCause()
        : CompletionExceptions.unwrapped(thrown);
  }

  /**
   * Returns whether the leadership had been lost when the task threw its exception. For {@code
   * GUARD_FAILED}, this asks etcd: the rejected write may be the first sign of a loss, but it may
   * also have failed on one of the task's own guards.
   */
  private static boolean isLoss(Leadership leadership, Exception thrown) {
    if (!hasCode(thrown, Code.GUARD_FAILED)) {
      return leadership.isLost();
    }
    try {
      return !leadership.confirm();
    } catch (EtcdException e) {
      var unused = leadership.abandon(); // treat it as lost, since the term is over anyway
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
        return campaign(value, Contender.MAX_TIMEOUT);
      } catch (EtcdException e) {
        if (isTransient(e)) {
          FailureLog.warn(log, CAMPAIGN_FAILED, e);
          backoff.await();
        } else if (e.code() != Code.LEASE_NOT_FOUND) { // for a lost lease, retry with a new session
          throw e;
        }
      }
    }
  }

  /** Reads the current leader's key and value from etcd. Returns empty if there is no leader. */
  public Optional<KeyValue> leader() {
    return QueueReader.read(recipes, role(""), 1).keys().stream().findFirst();
  }

  /**
   * Calls {@code listener} with the current leader's key and value, and again each time the leader
   * or its value changes. The argument is empty while there is no leader. This process does not
   * have to be a candidate.
   *
   * <p>This method blocks until the current leader is known. The listener runs on the connection's
   * executor.
   *
   * <p>The listener can skip short-lived leaders or values if etcd compacts changes before the
   * client has received them, for example because the listener is very slow, or if the client's
   * watch loses events or is seconds late. The listener still receives the latest leader, because
   * the client also reads the leader every 10 s.
   *
   * @return a subscription; close it to stop observing
   */
  public CacheSubscription observe(Consumer<Optional<KeyValue>> listener) {
    Objects.requireNonNull(listener, "listener");
    return LeaderObserver.start(recipes, role(""), listener);
  }

  @Override
  public String toString() {
    return "Election[name=" + name + "]";
  }

  /**
   * The work that a process does while it is the leader. A task should end promptly when its thread
   * is interrupted, because that is how the client tells it that the leadership is lost or the
   * campaign is closing.
   *
   * @param <E> the checked exception that the task may throw
   */
  @FunctionalInterface
  public interface LeaderTask<E extends Exception> {
    /**
     * Does the leader's work. The process resigns when this method returns or throws.
     *
     * @param leadership the current leadership. Write through its {@link HeldLock#kv kv()}, so that
     *     etcd rejects the writes once the leadership is lost
     */
    void run(Leadership leadership) throws E;
  }
}
