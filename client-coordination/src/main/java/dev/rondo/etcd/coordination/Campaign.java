package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import dev.rondo.etcd.coordination.holder.FailureLog;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate that stands for election until it is closed, and runs a task whenever it leads; see
 * {@link Election#startCampaign(String, LeaderTask)}. Safe for use by many threads.
 *
 * <p>It stands again after each loss, failure and outage, and whenever its task has returned or
 * thrown. It pauses for 0.1 seconds before that, and for up to 5 seconds after repeated failures.
 * It warns of each exception of the task, and once of each kind of failure to stand.
 *
 * <p>It also ends when the connection is closed. It ends with a warning when the session that its
 * client {@linkplain CoordinationClient#with(Session) was given} has ended, or when somebody else
 * interrupts its thread.
 */
public final class Campaign implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Election.class);

  private final Recipes recipes;
  private final String name;
  private final String value;
  private final LeaderTask<?> task;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The thread that runs the campaign, or one that has closed it before it began. */
  private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();

  private volatile boolean isStopped;
  private volatile CompletableFuture<?> step = new CompletableFuture<>(); // cancelled by a close
  private volatile @Nullable Leadership leadership; // the last one

  // Used by the campaign's thread only.
  private final ElectionBackoff backoff;
  private @Nullable Code lastFailure; // since the last leadership

  Campaign(Recipes recipes, String name, String value, LeaderTask<?> task) {
    this.recipes = recipes;
    this.name = name;
    this.value = value;
    this.task = task;
    this.backoff = new ElectionBackoff(recipes.scheduler());
  }

  /**
   * Returns the current leadership, without a call to etcd; empty unless this candidate leads. Do
   * not close it: the campaign resigns when the task ends.
   */
  public Optional<Leadership> leadership() {
    return Optional.ofNullable(leadership).filter(Leadership::isHeld);
  }

  /** Returns whether this campaign goes on: it was not closed, and has not ended by itself. */
  public boolean isRunning() {
    return !isStopped;
  }

  /**
   * Withdraws the candidate. If it leads, this interrupts the task, waits for its end, and only
   * then resigns. It waits for etcd as {@link Session#close} does. Called by the task itself, it
   * does not wait. Closing again only waits again.
   *
   * <p>A task that has called {@code System.exit} cannot clean up, so its leadership ends as a
   * {@linkplain HeldLock#onLoss loss}, and this waits up to two seconds for the listeners. If a
   * task still runs after one time to live, a warning shows its stack. The wait goes on then,
   * unless the calling thread was interrupted before this call. An interrupt during the wait ends
   * it within half a second. The thread stays interrupted.
   */
  @Override
  public void close() {
    recipes.scheduler().closeWait().await(this::startClose, Contender.LONGEST, ttl());
  }

  /**
   * Closes as {@link #close} does, but waits no longer than {@code timeout}. If the task still runs
   * then, this process leads until the task ends or the connection is closed.
   *
   * @return whether the campaign has ended
   */
  public boolean closeWithin(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    recipes.scheduler().closeWait().await(this::startClose, timeout, timeout);
    return ended.isDone();
  }

  /** Returns what the caller waits for, which is nothing for the task itself. */
  private CompletableFuture<Void> startClose() {
    CompletableFuture<Void> closed = closeAsync();
    return isOwnThread() ? CompletableFuture.completedFuture(null) : closed;
  }

  private boolean isOwnThread() {
    return Thread.currentThread().equals(owner.get());
  }

  private Duration ttl() {
    Session given = recipes.sessions().given();
    return given == null ? recipes.sessions().ttl() : given.ttl();
  }

  /**
   * Closes as {@link #close} does, without blocking. The future completes on the campaign's thread,
   * unless that has called {@code System.exit}, and never fails.
   */
  public CompletableFuture<Void> closeAsync() {
    isStopped = true;
    step.cancel(true);
    if (owner.compareAndSet(null, Thread.currentThread())) {
      ended.complete(null);
    }
    return (isOwnThread() ? ended : recipes.scheduler().closeWait().track(ended)).copy();
  }

  void run() {
    if (!owner.compareAndSet(null, Thread.currentThread())) {
      return;
    }
    try {
      while (!isStopped) {
        standOnce();
        await(backoff.pause());
      }
    } catch (CancellationException e) {
      // by a close
    } catch (InterruptedException e) {
      if (!isStopped) {
        reportEnd(
            Code.CANCELLED,
            "the campaign's thread was interrupted. Start a new campaign to rejoin,"
                + " and use close() to stop one");
      }
      Thread.currentThread().interrupt();
    } finally {
      isStopped = true;
      ended.complete(null);
    }
  }

  /**
   * Closing a session of its own removes the key, even if the put of the key is still under way.
   */
  private void standOnce() throws InterruptedException {
    Session given = recipes.sessions().given();
    try (Session own = given == null ? await(openSession()) : null) {
      Recipes inSession = own == null ? recipes : recipes.with(recipes.sessions().with(own));
      serve(await(new Election(inSession, name).campaignInTasks(value)));
    } catch (CompletionException e) {
      failed(Objects.requireNonNull(e.getCause()));
    }
  }

  private CompletableFuture<Session> openSession() {
    return new AsyncCoordinationClient(recipes, recipes.sessions().leases())
        .with(settings -> settings.executor(recipes.tasks()))
        .session(recipes.sessions().ttl());
  }

  private void serve(Leadership won) throws InterruptedException {
    long start = recipes.scheduler().nanoTime();
    lastFailure = null;
    leadership = won;
    CompletableFuture<Void> term = begin(new CompletableFuture<>());
    try {
      Election.Loss loss =
          Election.<Exception>runTask(won, task::run, term, () -> endAfterExit(won));
      Election.warnIfFailed(loss, isStopped);
      if (loss != null && !isStopped) {
        won.logLoss();
      }
      backoff.reset();
    } catch (InterruptedException e) {
      if (!FailureLog.isOnlyStop(e)) {
        FailureLog.warn(
            log, "the leader's task has failed after an interrupt; the campaign stops", e);
      }
      throw e;
    } catch (Exception | Error e) {
      FailureLog.warn(log, Election.TASK_FAILED, e);
      backoff.led(recipes.scheduler().since(start));
    } finally {
      resign(won);
    }
  }

  /** Waits for etcd only once: a session of its own takes the key with it. */
  private void resign(Leadership won) {
    if (recipes.sessions().given() == null) {
      won.awaitLossListeners();
      var unused = won.closeAsync();
      won.key().session().close();
    } else {
      won.resign();
    }
  }

  /** Does what the campaign's thread cannot, because it never returns from {@code System.exit}. */
  private void endAfterExit(Leadership won) {
    isStopped = true;
    CompletableFuture<Void> released = won.abandon();
    resign(won);
    if (recipes.sessions().given() != null) { // otherwise the key has gone with the session
      recipes.scheduler().closeWait().await(released, Contender.LONGEST);
    }
    ended.complete(null);
  }

  private void failed(Throwable failure) {
    Code code = failure instanceof EtcdException known ? known.code() : Code.UNKNOWN;
    Session given = recipes.sessions().given();
    if (recipes.scheduler().isClosed()) {
      isStopped = true;
    } else if (given != null && !given.isAlive()) {
      reportEnd(
          Code.LEASE_NOT_FOUND,
          "the campaign's session has ended. Start a new campaign; without with(session),"
              + " it opens its own sessions as needed");
      isStopped = true;
    } else if (code != lastFailure && code != Code.CLOSED) {
      FailureLog.warn(log, Election.CAMPAIGN_FAILED, failure);
    }
    lastFailure = code;
  }

  private void reportEnd(Code code, String reason) {
    recipes.reportUnhandledEnd(
        "campaign",
        code,
        "this process is no longer a candidate in election " + name + ": " + reason);
  }

  private <T> T await(CompletableFuture<T> next) throws InterruptedException {
    try {
      return recipes.scheduler().get(begin(next));
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      if (next.cancel(true) || next.isCompletedExceptionally()) {
        throw e;
      }
      Thread.currentThread().interrupt(); // for the next step, because this result has to be closed
      return next.join();
    }
  }

  private <T> CompletableFuture<T> begin(CompletableFuture<T> next) {
    step = next;
    if (isStopped) {
      next.cancel(true);
    }
    return next;
  }

  @Override
  public String toString() {
    return "Campaign[election=%s, isRunning=%s, isLeader=%s]"
        .formatted(name, isRunning(), leadership().isPresent());
  }
}
